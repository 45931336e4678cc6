/**
 * Redis returns a password in full or not at all, so CONFIG GET asks for none. What is known of them comes from the
 * checksums in the configuration file, and from the hashes of the default user.
 */
import { HOST_ACCESS_GRANT } from '#contract/readiness'
import { localize, t } from '#core/base'
import { listOf, type Gap, type Sheet } from '#console/engines/readiness'
import { SECRET_NAME } from '#console/engines/readiness/withheld'

/** Returns globs that together match the names that end in `suffix`, unless one of `endings` precedes it. */
function globsWithout(endings: readonly string[], suffix = ''): string[] {
  if (endings.includes('')) return []
  const letters = [...new Set(endings.map((each) => each.slice(-1)))]
  const before = (letter: string): string[] =>
    endings.flatMap((each) => (each.endsWith(letter) ? each.slice(0, -1) : []))
  return [`*[^${letters.join('')}]${suffix}`, ...letters.flatMap((each) => globsWithout(before(each), each + suffix))]
}

/** Leaves out `requirepass`, `masterauth`, `tls-key-file-pass`, and the settings of modules. */
export const ALL_BUT_PASSWORDS = globsWithout(['pass', 'auth', 'password', 'passwd'])

/** The lines of a configuration file or an ACL file whose rest is secret. */
export const SECRET_DIRECTIVE = String.raw`[ \t]*((user|rename-command)[ \t]+[^ \t]+|[^ \t]*${SECRET_NAME})[ \t]+`

/** Facts with withheld values: the default user's passwords, and the one that the member sends to a primary. */
export const ACCEPTED = 'accepted logins'
export const SENT = 'sent login'

export function needsLogin(sheet: Sheet): boolean {
  const rules = sheet.setting('user.default')?.value
  return rules ? !/^on .*nopass/.test(rules) : Boolean(sheet.setting('requirepass')?.value)
}

export const unknownMasterauth = (): Gap => ({
  code: 'masterauth',
  title: t`The replication password`,
  grant: HOST_ACCESS_GRANT,
  ...localize({ reason: t`Quorate fetches no password, so it can check masterauth only in the configuration file.` }),
})

export interface SavedLogins {
  readonly saved: ReadonlyMap<string, string>
  /** The users that the files define. */
  readonly users: ReadonlySet<string>
  readonly start: string
  readonly isReplicating: boolean
  /** CONFIG SET has run, so a password that no file has need not be an argument. */
  readonly isChanged: boolean
}

/** Enters the passwords of the files, unless the server may have them from its arguments. */
export function enterPasswords({ saved, users, start, isReplicating, isChanged }: SavedLogins, sheet: Sheet): void {
  const hasLogins = users.size > 0 || saved.has('requirepass') || saved.has('masterauth')
  if (!hasLogins) return
  const [masterauth = '', requirepass = ''] = [saved.get('masterauth'), saved.get('requirepass')]
  const isArgument = /--(master|primary)auth\b/.test(start) || (masterauth === '' && isReplicating && !isChanged)
  if (!isArgument) {
    sheet.set('masterauth', masterauth, { origin: 'file' })
    sheet.note(SENT, masterauth)
  }
  if (start.includes('--requirepass')) return
  if (users.has('default') || !sheet.facts.has(ACCEPTED)) {
    if (!sheet.facts.has(ACCEPTED)) sheet.note(ACCEPTED, requirepass)
    return sheet.set('requirepass', requirepass, { origin: 'file' })
  }
  const accepted = listOf(sheet.facts.get(ACCEPTED))
  const running = accepted.includes(requirepass) ? requirepass : (accepted[0] ?? '')
  sheet.set('requirepass', running)
  if (running !== requirepass && (requirepass !== '' || isChanged)) sheet.setSaved('requirepass', requirepass)
}
