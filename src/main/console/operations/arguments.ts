/** Checks the arguments of a verb, and resolves the members that they name. Pure. */
import { isSubjectOf } from '#contract/verb-subjects'
import { filterByName, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { InputName, VerbDescription, VerbInput } from '#contract/plans'
import type { ClusterSnapshot } from './verb'

/** As the command line spells them. */
const SPELLINGS: Readonly<Record<InputName, string>> = {
  member: 'MEMBER',
  to: '--to MEMBER',
  group: '--group NAME',
  all: '--all',
  maxPauseMs: '--max-pause DURATION',
  forMs: '--for DURATION',
  acceptLoss: '--accept-loss',
  peerUrl: '--peer-url URL',
  slot: '--slot NAME',
  session: '--session ID',
  file: '--file PATH',
  host: '--host HOST',
  address: '--address HOST[:PORT]',
  name: '--name NAME',
  start: '--start COMMAND',
  stop: '--stop COMMAND',
  dataDir: '--data-dir PATH',
  configFile: '--config-file PATH',
  set: '--set OPTION=VALUE',
  settings: 'NAME=VALUE…',
  change: '--change CHANGE',
  rebuild: '--rebuild',
  maxRate: '--max-rate RATE',
  saveTo: '--save-to DIRECTORY',
}

const badArgument = (message: Translations, advice?: Translations): Refusal => ({
  code: 'bad-argument',
  message,
  ...(advice && { advice }),
})

export const formatArguments = ({ inputs }: Pick<VerbDescription, 'inputs'>): string =>
  Object.entries(inputs)
    .map(([name, need]) => (need === 'required' ? SPELLINGS[name as InputName] : `[${SPELLINGS[name as InputName]}]`))
    .join(' ')

export function resolveArguments(
  verb: VerbDescription,
  input: VerbInput,
  { moment: { expected: members }, derivation }: Pick<ClusterSnapshot, 'moment' | 'derivation'>,
): { readonly input: VerbInput } | Refusal {
  const { id, inputs } = verb
  const usage = `${id} ${formatArguments(verb)}`.trim()
  const advice = t`Usage: ${usage}`
  const isGiven = (name: InputName): boolean => input[name] !== undefined && input[name] !== false
  for (const [name, withValue] of Object.entries(SPELLINGS) as [InputName, string][]) {
    const spelling = withValue.replace(/ .*/, '')
    if (isGiven(name) && inputs[name] === undefined) return badArgument(t`${id} does not accept ${spelling}.`, advice)
    // The plan must show the loss before the user can accept it.
    if (!isGiven(name) && inputs[name] === 'required' && name !== 'acceptLoss')
      return badArgument(t`${id} needs ${spelling}.`, advice)
  }
  if (inputs.member !== undefined && inputs.all !== undefined && isGiven('member') === isGiven('all'))
    return badArgument(t`${id} needs either a member or ${remedy.flag('--all')}.`, advice)
  const resolved = { ...input }
  const roleOf = (memberId: string) => derivation.topology.nodes.find((node) => node.id === memberId)?.role
  for (const name of ['member', 'to'] as const) {
    const given = input[name]
    if (given === undefined) continue
    const [found, another] = filterByName(members, given, (each) => [each.id, each.name, each.endpoint])
    const names = members
      .filter((each) => name === 'to' || isSubjectOf(id, roleOf(each.id)))
      .map((each) => (each.name === each.endpoint ? each.name : `${each.name} (${each.endpoint})`))
      .join(', ')
    if (found === undefined || another !== undefined)
      return badArgument(
        found === undefined ? t`There is no member ${given}.` : t`Several members are called ${given}.`,
        names === '' ? undefined : t`Specify one of: ${names}.`,
      )
    resolved[name] = found.id
  }
  return { input: resolved }
}
