/** A base backup carries its source's settings. These lines give the copy its own. Pure. */
import { shellQuote } from '#main/ssh/shell'
import { isLocalHost } from '../../identity'
import { CAPACITY_SETTINGS } from '../../queries'
import { settingLine } from '../repair/steps'
import { RECOVERY_TARGETS, type Server } from '../server'

export interface OwnSettings {
  readonly host: string
  readonly port: string
  readonly clusterName: string
  readonly slot: string
  /** Those of another standby, which apply after a promotion; else the primary's. */
  readonly syncNames: string
  /** Undefined if it comes with the copy. */
  readonly configFile: string | undefined
  readonly primaryListensOn: string
}

/** Needs the line of primary_conninfo in "$conninfo". A standby does not start with lower limits than its primary's. */
export function ownSettingsScript(own: OwnSettings, { settings }: Server): string {
  const option = own.configFile === undefined ? '' : `-c config_file=${shellQuote(own.configFile)} `
  const listensOn = isLocalHost(own.host) ? own.host : `localhost,${own.host}`
  const leftovers = [
    ...RECOVERY_TARGETS.flatMap((name) => (settings[name] ? settingLine(name, '') : [])),
    ...(Number(settings.recovery_min_apply_delay) > 0 ? [settingLine('recovery_min_apply_delay', '0')] : []),
  ]
  const limits = CAPACITY_SETTINGS.map((name) => {
    const value = String(Number(settings[name] ?? 0))
    return `[ "$(value ${name})" -ge ${value} ] || put ${settingLine(name, value)}`
  })
  return `auto=$dir/postgresql.auto.conf; touch "$auto" "$dir/standby.signal"
value() { postgres -D "$dir" ${option}-C "$1"; }
put() { for line; do { awk -v name="\${line%% *}" '$0 !~ "^ *" name "[ =]"' "$auto"; printf '%s\\n' "$line"; } >"$auto.new"; mv "$auto.new" "$auto"; done; }
put "$conninfo" ${[settingLine('primary_slot_name', own.slot), settingLine('port', own.port), settingLine('cluster_name', own.clusterName), ...leftovers].join(' ')}
named=$(value data_directory); [ "$(readlink -m "$named")" = "$dir" ] || fail "The configuration names the data directory $named."
[ "$(value synchronous_standby_names)" = ${shellQuote(own.syncNames)} ] || put ${settingLine('synchronous_standby_names', own.syncNames)}
case $(value listen_addresses) in *[*]* | *0.0.0.0*) ;; localhost | ${shellQuote(own.primaryListensOn)}) put ${settingLine('listen_addresses', listensOn)} ;; esac
${limits.join('\n')}`
}
