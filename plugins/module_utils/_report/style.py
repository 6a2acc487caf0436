# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The report style sheet, for light and dark screens, phones and print. No side effects."""

from __future__ import annotations

STYLE = """
:root{color-scheme:light dark;--page:#fff;--ink:#1b2230;--soft:#566072;--line:#d5dae2;--panel:#f5f7fa;--track:#e4e8ee;
--good:#17703c;--risk:#945400;--bad:#b3261e;--unknown:#566072;--work:#2b5f9e;--own:#6c93c4;--people:#7a4d9c;
--good-panel:#eaf6ee;--risk-panel:#fdf3e1;--bad-panel:#fcebe9}
@media (prefers-color-scheme:dark){:root{--page:#12161d;--ink:#e7ebf1;--soft:#a3adbc;--line:#343c49;--panel:#1a202a;
--track:#2b3340;--good:#62c98a;--risk:#eeb057;--bad:#ff8f85;--unknown:#a3adbc;--work:#74a9e8;--own:#48699a;
--people:#c39be0;--good-panel:#14291d;--risk-panel:#2e2410;--bad-panel:#351b1a}}
@media print{:root{color-scheme:light;--page:#fff;--ink:#000;--soft:#444;--line:#bbb;--panel:#fff;--track:#e4e8ee;
--good:#17703c;--risk:#945400;--bad:#b3261e;--unknown:#566072;--work:#2b5f9e;--own:#6c93c4;--people:#7a4d9c;
--good-panel:#fff;--risk-panel:#fff;--bad-panel:#fff}}
*{box-sizing:border-box}
html{-webkit-text-size-adjust:100%;text-size-adjust:100%}
body{margin:0;background:var(--page);color:var(--ink);font:1rem/1.5 system-ui,-apple-system,"Segoe UI",Roboto,
"Helvetica Neue",Arial,sans-serif;overflow-wrap:anywhere;font-variant-numeric:tabular-nums}
main{max-width:66rem;margin:0 auto;padding:1.25rem 1.25rem 3rem}
h1,h2,h3,h4,p,ul,ol,dl,dd,table{margin:0;padding:0}
ul,ol{list-style:none}
h1{font-size:clamp(1.15rem,1rem + .8vw,1.5rem);font-weight:500;line-height:1.35;display:flex;gap:.75rem}
h1>span>span{color:var(--ink)}
h1 strong{font-size:1.5em;letter-spacing:-.01em;line-height:1.2}
h1 .icon{width:1.75em;height:1.75em;margin-top:.05em}
h2{font-size:1.2rem;line-height:1.3;margin-bottom:.25rem}
h3,h4{font-size:1rem;line-height:1.35}
section{margin-top:2.5rem}
.soft{color:var(--soft)}
.small{font-size:.875rem}
.intro{color:var(--soft);margin-bottom:1rem}
code{font:.875em/1.45 ui-monospace,SFMono-Regular,Menlo,Consolas,monospace}
.icon{width:1.15em;height:1.15em;flex:none;vertical-align:-.2em}
.icon .shape{fill:currentColor}
.icon .line{fill:none;stroke:var(--page);stroke-width:1.9;stroke-linecap:round;stroke-linejoin:round}
.good{color:var(--good)}.at_risk{color:var(--risk)}.bad{color:var(--bad)}.unknown{color:var(--unknown)}
.verdict{border-left:.5rem solid;padding:1.25rem 1.5rem;border-radius:.25rem}
.verdict.good{background:var(--good-panel)}.verdict.at_risk{background:var(--risk-panel)}
.verdict.bad{background:var(--bad-panel)}.verdict.unknown{background:var(--panel)}
.verdict p{color:var(--ink)}
.verdict .about{color:var(--soft);margin-top:.6rem}
.cards{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(17rem,100%),1fr));gap:1rem}
.card{border:1px solid var(--line);border-radius:.4rem;padding:1rem 1.15rem;min-width:0}
.card .figure{font-size:1.7rem;font-weight:650;line-height:1.25;letter-spacing:-.01em}
.card .met{font-weight:600}
.bar{display:block;width:100%;height:.8rem;background:var(--track);border-radius:.2rem;overflow:hidden}
.against{margin:.5rem 0}
.value{fill:currentColor}.value.range{opacity:.45}.target{fill:var(--ink)}
svg .good{fill:var(--good)}svg .bad{fill:var(--bad)}svg .unknown{fill:var(--unknown)}
.vendor{fill:var(--work);background:var(--work)}.own{fill:var(--own);background:var(--own)}
.step{fill:var(--soft)}
.site{fill:var(--risk);background:var(--risk)}
.people{fill:var(--people);background:var(--people)}
.waiting{fill:var(--page);stroke:var(--soft);stroke-width:2;background:var(--page)}
.key{display:flex;flex-wrap:wrap;gap:.35rem 1.5rem;margin:.6rem 0 1.25rem}
.key li{display:flex;align-items:baseline;gap:.45rem}
.swatch{display:inline-block;width:.8rem;height:.8rem;border-radius:.15rem;flex:none;transform:translateY(.08rem)}
.swatch.waiting{border:1px solid var(--soft)}
.steps li{display:grid;grid-template-columns:minmax(0,15rem) minmax(0,1fr) 7.5rem;gap:.15rem 1rem;align-items:center;
padding:.45rem 0;border-top:1px solid var(--line);break-inside:avoid}
.axis{display:flex;flex-wrap:wrap;column-gap:1rem;justify-content:space-between;padding:0 8.5rem .4rem 16rem}
.steps .took{text-align:right}
.steps .told{grid-column:1/-1}
.list>li{display:grid;grid-template-columns:1.4rem minmax(0,1fr);gap:.2rem .6rem;padding:.7rem 0;
border-top:1px solid var(--line);break-inside:avoid}
.list>li>.icon{margin-top:.2rem}
.remedy{display:block;background:var(--panel);border:1px solid var(--line);border-radius:.3rem;padding:.45rem .65rem;
margin:.4rem 0 .2rem;white-space:pre-wrap}
.dates li{display:grid;grid-template-columns:13rem minmax(0,1fr);gap:.1rem 1rem;padding:.45rem 0 .45rem 1.2rem;
border-left:2px solid var(--line);position:relative;margin-left:.4rem}
.dates li::before{content:"";position:absolute;left:-.42rem;top:.85rem;width:.7rem;height:.7rem;border-radius:50%;
background:var(--page);border:2px solid var(--soft)}
.places{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(14.9rem,100%),1fr));gap:.75rem;margin-top:.75rem}
.place{border:1px solid var(--line);border-radius:.4rem;padding:.7rem .9rem;min-width:0;break-inside:avoid}
.place li{display:flex;gap:.5rem;padding:.25rem 0}
.place li>span{flex:none}.place li>span:last-child{flex:1 1 0;min-width:0}
small{font-size:.875rem;color:var(--soft)}
.new{color:var(--good)}.gone,.skipped{color:var(--soft)}
table{width:100%;border-collapse:collapse}
th,td{text-align:left;vertical-align:top;padding:.5rem .75rem .5rem 0;border-top:1px solid var(--line);min-width:0}
th,td{overflow-wrap:break-word}
th code,td code,.name{overflow-wrap:anywhere}
th code{display:block;min-width:11rem}
time,.whole{white-space:nowrap}
th{font-weight:600}
thead th{color:var(--soft);font-size:.875rem;border-top:0}
tr{break-inside:avoid}
.blank td{height:2.6rem}
.blank td,.blank th{border:1px solid var(--line);padding-left:.6rem}
.facts{display:grid;grid-template-columns:max-content minmax(0,1fr);gap:.3rem 1.25rem}
.facts dt{color:var(--soft)}
footer{margin-top:2.5rem;border-top:2px solid var(--line);padding-top:1rem}
@media screen and (max-width:40rem){
main{padding:.75rem .9rem 2rem}
section{margin-top:2rem}
.verdict{padding:1rem}
.steps li{grid-template-columns:minmax(0,1fr) max-content}
.steps .bar{grid-column:1/-1;grid-row:2}
.axis{padding:0 0 .4rem}
.dates li{grid-template-columns:minmax(0,1fr);grid-template-rows:none}
.facts{grid-template-columns:minmax(0,1fr);gap:0}
.facts dd{margin-bottom:.5rem}
.stack thead{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}
.stack tr{display:block;padding:.6rem 0;border-top:1px solid var(--line)}
.stack th,.stack td{display:flex;gap:.75rem;border:0;padding:.1rem 0}
.stack td::before{content:attr(data-name);color:var(--soft);flex:0 0 7.5rem}
.stack td>*{min-width:0}
}
@media print{
@page{margin:16mm 14mm}
html{font-size:10pt}
main{max-width:none;padding:0}
*{-webkit-print-color-adjust:exact;print-color-adjust:exact}
section{margin-top:1.6rem}
h2,h3,.intro{break-after:avoid}
.card,.verdict,.together{break-inside:avoid}
.key{break-after:avoid}
.blank td{height:11mm}
}
"""
