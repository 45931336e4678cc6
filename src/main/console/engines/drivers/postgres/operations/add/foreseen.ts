/** Describes a new standby for the readiness checks. Its copy brings the primary's settings, but not its own files. */
import { t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { Sheet } from '#console/engines/readiness'
import { outputOn } from '#console/operations/add/host'
import type { Foreseen, Joined } from '#console/operations/afterwards/outcome'
import type { Target } from '#console/operations/repair/hook'
import { fieldsOf, readHost } from '#console/operations/repair/host'
import type { Context } from '#console/operations/verb'

/** What a standby's own configuration says. */
export interface OwnFiles {
  readonly settings: Readonly<Record<string, string>>
  /** The lines of its pg_hba.conf, without their options. Null if that comes with the copy. */
  readonly rules: readonly string[] | null
}

/** The settings that bear on data and access, and that a file spells as the server does. */
export const JUDGED_SETTINGS = `fsync full_page_writes synchronous_commit zero_damaged_pages ignore_checksum_failure
  default_transaction_read_only ssl password_encryption wal_level`.split(/\s+/)

const HBA = 'pg_hba.conf'
/** A setting from one of these comes with the copy, and overrides the standby's files. */
const COPIED_ORIGIN = /^postgresql\.auto\.conf$|user$|^database$/
/** An option can hold the password of a directory, and stays on the host. */
const PRINT_RULES = String.raw`awk '{ sub(/#.*/, ""); rule = ""; for (i = 1; i <= NF && $i !~ /=/; i++) rule = rule " " $i }
  rule != "" { print "rule" rule }'`

const rulesIn = (output: string): string[] => output.match(/(?<=^rule ).*/gm) ?? []

/** For a configuration outside the data directory. */
export async function readOwnFiles(context: Context<unknown>, target: Target, file: string): Promise<OwnFiles> {
  const script = `file=${shellQuote(file)}; value() { postgres -D "$(dirname "$file")" -c config_file="$file" -C "$1"; }
for name in ${JUDGED_SETTINGS.join(' ')}; do found=$(value $name) || exit; echo "$name=$found"; done
hba=$(value hba_file); [ ! -e "$hba" ] || { echo hasRules=yes; ${PRINT_RULES} "$hba"; }`
  const output = await readHost(context, target, script)
  const { hasRules, ...settings } = fieldsOf(output)
  return { settings, rules: hasRules ? rulesIn(output) : null }
}

/** `given` are the settings and facts that the run decides. */
export function copyOf(primary: Sheet, own: OwnFiles['settings'], given: OwnFiles['settings']): Sheet {
  const sheet = Object.assign(new Sheet(), primary, {
    settings: new Map(primary.settings),
    facts: new Map(primary.facts),
    gaps: [...primary.gaps],
  })
  for (const [name, value] of Object.entries(own))
    if (!COPIED_ORIGIN.test(primary.setting(name)?.origin ?? '')) sheet.set(name, value)
  for (const [name, value] of Object.entries({ ...given, recovery_min_apply_delay: '0', logical_slots: '' }))
    if (sheet.facts.has(name)) sheet.note(name, value)
    else if (sheet.settings.has(name)) sheet.set(name, value)
  return sheet
}

/** A server reports its rules in another form than a file, so the primary's are read from its file too. */
export async function withRules(
  context: Context<unknown>,
  sheet: Sheet,
  rules: OwnFiles['rules'],
  { leader, replicas }: Joined<Sheet>,
  directory: string,
): Promise<Foreseen<Sheet>> {
  if (rules === null) return { sheet }
  const file = shellQuote(leader.sheet.setting('hba_file')?.value ?? `${directory}/${HBA}`)
  const output = await outputOn(context, leader.id, `as_reader ${file} ${PRINT_RULES} ${file}`).catch(() => null)
  const enter = (into: Sheet, lines: readonly string[]): void =>
    into.set(HBA, lines.filter((rule) => !/^\S+ replication /.test(rule)).join('; '))
  if (output === null)
    return {
      sheet,
      doubt: { message: t`The primary’s pg_hba.conf cannot be read, to compare the new server’s with it.` },
    }
  for (const each of replicas) each.sheet.settings.delete(HBA)
  enter(leader.sheet, rulesIn(output))
  enter(sheet, rules)
  return { sheet }
}
