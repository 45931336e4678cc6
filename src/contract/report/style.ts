import { Markup } from './html'

const LIGHT = `--page:#fff;--text:#12161c;--faint:#5c6672;--line:#dde2e8;--band:#f1f3f6;--lead:#1c5fc4;--on-lead:#fff;--follow:#dbe7f9;--ok:#0b6e50;--ok-soft:#e2f3ec;
  --risk:#855100;--risk-soft:#fbf0d9;--lost:#b32b12;--lost-soft:#fce8e3;--c0:#1c5fc4;--c1:#b35c00;--c2:#00696e;--c3:#93308c;--c4:#57616d`
const DARK = `--page:#14181e;--text:#e8ecf1;--faint:#9aa5b2;--line:#303844;--band:#1e242d;--lead:#7fb0f7;--on-lead:#0c1420;--follow:#243650;--ok:#5fd0a5;--ok-soft:#16332a;
  --risk:#edb95a;--risk-soft:#3a2e14;--lost:#ff9580;--lost-soft:#43201a;--c0:#7fb0f7;--c1:#f0a85a;--c2:#5ccfd4;--c3:#e39be0;--c4:#aab3bf`
const DASHES = ['none', '7 4', '1 4']
const LINES = Array.from(
  { length: 15 },
  (_, at) => `.line-${at}{stroke:var(--c${at % 5});stroke-dasharray:${DASHES[at % 3] ?? ''}}`,
).join('')

export const STYLE = new Markup(`
:root{color-scheme:light dark;${LIGHT}}
@media screen and (prefers-color-scheme:dark){:root{${DARK}}}
body{max-width:920px;margin:0 auto;padding:32px 20px;background:var(--page);color:var(--text);font:14px/1.5 system-ui,'PingFang SC','Microsoft YaHei','Noto Sans CJK SC',sans-serif;
  font-variant-numeric:tabular-nums;overflow-wrap:anywhere;print-color-adjust:exact}
h1{margin:4px 0 8px;font-size:22px;line-height:1.3}h2{margin:32px 0 8px;padding-top:12px;border-top:1px solid var(--line);font-size:16px;break-after:avoid}
h3{margin:16px 0 4px;font-size:14px;break-after:avoid}p{margin:4px 0}.summary{font-size:16px}.note,dt,th,footer{color:var(--faint)}.note,footer,figure p{font-size:12px}
dl{display:grid;grid-template-columns:max-content 1fr;gap:4px 20px;margin:16px 0}dd{margin:0}footer{margin-top:32px}
table{width:100%;margin-top:12px;border-collapse:collapse}th,td{padding:4px 16px 4px 0;border-bottom:1px solid var(--line);text-align:left;vertical-align:top}
th{font-weight:500;white-space:nowrap}td:not(:last-child){width:1%;white-space:nowrap}tr,figure{break-inside:avoid}
.figures{display:grid;grid-template-columns:repeat(auto-fill,minmax(var(--least),1fr));gap:16px 20px}.topologies{--least:200px;grid-template-columns:repeat(auto-fit,minmax(200px,1fr))}
.topologies svg{max-height:230px}.charts{--least:310px}figure{margin:0}figcaption{margin-bottom:8px;font-weight:600}
svg{display:block;width:100%;overflow:visible}text{fill:var(--text);font-size:12px}text.faint{fill:var(--faint);font-size:11px}
.band{fill:var(--band)}.grid{stroke:var(--line)}.arrow,.cross,.line{fill:none;stroke-width:1.5;stroke-linecap:round;stroke-linejoin:round}.arrow{stroke:var(--faint)}.cross{stroke:var(--lost)}
.leads{fill:var(--lead)}.on-leads{fill:var(--on-lead)}.follows{fill:var(--follow)}circle.follows{stroke:var(--lead)}.accepted{fill:var(--ok-soft)}.on-accepted{fill:var(--ok)}
.refused{fill:var(--lost)}.on-refused{fill:var(--page)}.partial{fill:var(--risk-soft);stroke:var(--risk)}.down{fill:var(--lost-soft);stroke:var(--lost)}.on-down{fill:var(--lost)}
.unknown,.unseen{fill:none;stroke:var(--faint);stroke-dasharray:3 3}
.legend{display:flex;flex-wrap:wrap;gap:4px 16px;margin-bottom:8px;font-size:12px}.legend svg{display:inline-block;width:28px;margin-right:6px}${LINES}
.days{display:flex;align-items:end;height:28px}.days i{flex:0 1 30px;height:3px;background:var(--faint);clip-path:inset(0 15% 0 0)}h3+table{margin:0}
.days [data-state=up]{height:14px;background:var(--ok)}.days [data-state=partial]{height:21px;background:var(--risk)}.days [data-state=down]{height:28px;background:var(--lost)}
@media print{body{padding:0}}
`)
