/** Remedies as values of a text. The terminal prints the flag or command, and the window names its own control. */
import { t } from './template'
import { bySurface, joined, mapText, type Remedy, type Text, type Translations } from './translations'

/** The fields of a plan's form. */
const FIELDS = {
  '--accept-loss': t`“Accept the data loss stated in the plan”`,
  '--all': t`“All members, one at a time”`,
  '--config-file': t`“Configuration file”`,
  '--data-dir': t`“Data directory”`,
  '--group': t`“Group”`,
  '--host': t`“SSH host”`,
  '--max-pause': t`“Longest write pause”`,
  '--max-rate': t`“Copy rate limit”`,
  '--name': t`“Name”`,
  '--rebuild': t`“Rebuild from the leader”`,
  '--save-to': t`“Save lost writes in”`,
  '--start': t`“Start command”`,
  '--stop': t`“Stop command”`,
  '--to': t`“Hand over to”`,
  '--waive': t`“Proceed without this check”`,
}

const PERMISSIONS = t`under Settings > Permissions and logins`
const OPERATIONS = t`in the Operations tab`
const SERVICES = t`on the Services page`

/** Where the window does what a command does. */
const PLACES = {
  'alerts receivers': t`under Incidents > Receivers`,
  approve: OPERATIONS,
  'cluster add-address': t`in the cluster’s Settings`,
  'cluster mode': PERMISSIONS,
  'cluster operator': PERMISSIONS,
  'cluster service': PERMISSIONS,
  function: t`on the Functions page`,
  operations: OPERATIONS,
  plan: t`from the Operate menu`,
  route: SERVICES,
  service: SERVICES,
  'ssh-debug': t`on the Hosts page`,
}

/** With this flag, `cluster operator` sets the other login. */
const REPLICATION_LOGIN = { kind: 'flag', name: '--replication-user' } as const

const commandAs =
  (terminal: (line: string) => Translations, window: (place: Translations) => Translations) =>
  (name: keyof typeof PLACES, ...args: readonly string[]): Translations =>
    bySurface(
      terminal(['quorate', name, ...args].join(' ')),
      window(PLACES[name]),
      { kind: 'command', name },
      ...(args.some((each) => each.includes(REPLICATION_LOGIN.name)) ? [REPLICATION_LOGIN] : []),
    )

export const remedy = {
  /** A noun: "Choose another with …". */
  flag: (name: keyof typeof FIELDS, ...args: readonly string[]): Translations =>
    bySurface([name, ...args].join(' '), FIELDS[name], { kind: 'flag', name }),
  /** Ends a sentence: "To go on: …". */
  waive: (code: string): Translations => bySurface(remedy.flag('--waive', code), t`select ${FIELDS['--waive']}.`),
  /** Within a sentence: "Set another login …, or grant it." */
  using: commandAs(
    (line) => t`with ${line}`,
    (place) => place,
  ),
  /** Ends a sentence, with no full stop that would be pasted with the command: "Correct it …". */
  with: commandAs(
    (line) => t`with: ${line}`,
    (place) => t.context('place')`${place}.`,
  ),
  /** The same, directly after a clause: "Resume it first…". */
  by: commandAs(
    (line) => t`: ${line}`,
    (place) => t`, ${place}.`,
  ),
  /** A whole sentence. */
  see: commandAs(
    (line) => t`See: ${line}`,
    (place) => t`Look ${place}.`,
  ),
}

export const hasRemedy = (
  text: Translations | undefined,
  name: keyof typeof FIELDS | keyof typeof PLACES | typeof REPLICATION_LOGIN.name,
): boolean => text?.remedies?.some((each) => each.name === name) ?? false

type Settings = NonNullable<Remedy['settings']>

/** Marks a text as recommending these values. The window offers their plan, and the terminal its command. */
export const recommending = (text: Translations, ...settings: Settings): Translations =>
  bySurface(text, text, { kind: 'command', name: 'plan', settings })

export const recommendedBy = ({ remedies = [] }: Translations): Settings =>
  remedies.flatMap(({ settings = [] }) => settings)

/** Words an advice for a dialog that asks for the login or the host access itself. */
export const inPlace = (advice: Translations): Translations =>
  mapText(advice, (wording, language) => wording.replace(PERMISSIONS[language], t`with the button below`[language]))

/** Marks the end of an advice as a statement to paste, unless that is prose itself. */
export const withStatement = (advice: Translations, statement: Text): Translations =>
  typeof statement === 'string' ? Object.assign(joined(advice), { statement }) : advice
