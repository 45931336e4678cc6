/** The texts and the JSON of `cluster setup`. */
import * as v from 'valibot'
import { parse, stringify } from 'yaml'
import { serviceArguments } from '#contract/operation-settings'
import { commandLine } from '#contract/receivers'
import {
  entryAddressSchema,
  type EntrySuggestion,
  type GrantsPlan,
  type Setup,
  type SetupWishes,
} from '#contract/setup'
import { english } from '#core/base'
import { verbatim } from '#main/terminal/screen'
import { publicIdentity } from '../attached-clusters'
import { formatColumns } from '../columns'

const MARKS = { done: '✓', partial: '!', missing: '✗', off: '-' } as const
/** These say that something is missing which no permission would bring. */
const REMARKS = ['no-commands', 'unsupported']

export const paragraphs = (...parts: readonly (string | false)[]): string => parts.filter(Boolean).join('\n\n')

export const formatChecklist = ({ clusters, checklist, entries }: Setup): string =>
  paragraphs(
    clusters.map(({ name, engine }) => `${name} is attached: ${engine}.`).join('\n'),
    checklist.length > 0 &&
      formatColumns(checklist.map(({ state, title, text }) => [`${MARKS[state]} ${english(title)}`, english(text)])),
    entries.length > 0 && `Entry points: ${entries.join(', ')}`,
  )

export const formatProblems = ({ problems, notes }: Setup): string =>
  [
    ...problems.map(({ message, hint }) => `! ${message}${hint ? `\n  What to do: ${hint}` : ''}`),
    ...notes.map(english),
  ].join('\n')

/** Says how to go on. Null if the setup is complete. */
export function remainderOf(
  { stage, problems, checklist }: Setup,
  { operations }: Pick<SetupWishes, 'operations'>,
): string | null {
  const lacksStore = checklist.some(({ id, state }) => id === 'store' && state !== 'done')
  if (stage !== 'done' || lacksStore || problems.some(({ code }) => !REMARKS.includes(code)))
    return 'To continue, repeat this command. Add --script to print the grants script.'
  return operations && checklist.some(({ blocksRepairs }) => blocksRepairs)
    ? 'Repairs are not ready. Fix what Host commands names, and repeat this command.'
    : null
}

export const formatHosts = ({ hosts }: Setup): string =>
  formatColumns(
    hosts.map(({ host, members, presumed }) => [
      `  ${host}`,
      [...members, ...presumed.map((each) => `possibly ${each} (Quorate will try the monitoring login there)`)].join(
        ', ',
      ),
    ]),
  )

export const formatFindings = ({ findings }: Setup): string =>
  findings
    .flatMap(({ cluster, hosts, fields }) => [
      `${cluster} on ${hosts.join(', ')}:`,
      ...serviceArguments({ host: '', ...fields })
        .slice(1)
        .map((each) => `  ${verbatim(commandLine(each))}`),
      ...(Object.keys(fields).length === 0 ? ['  No files or commands were found. Only the host is saved.'] : []),
    ])
    .join('\n')

export const formatSuggestions = (suggestions: readonly EntrySuggestion[]): string =>
  formatColumns(suggestions.map(({ address, program }, at) => [`  ${at + 1}.`, address, program]))

/** Reads an address, or the number of a suggestion. Null if the answer is neither. */
export function entryIn(answer: string, suggestions: readonly EntrySuggestion[]): string | null {
  const address = suggestions.find((_, at) => String(at + 1) === answer)?.address ?? answer
  return v.is(entryAddressSchema, address) ? address : null
}

export const formatSteps = (steps: GrantsPlan['steps']): string =>
  steps.map(({ title, command }, at) => `${at + 1}. ${english(title)}:\n${command.replace(/^/gm, '   ')}`).join('\n')

export const formatResets = ({ resets }: GrantsPlan): string | false =>
  resets.length > 0 &&
  `This resets the password of ${resets.join(', ')}. Any other console that uses such a login will be locked out.`

export const formatRoot = ({ rootEnables }: GrantsPlan, isWished: boolean): string | false =>
  rootEnables !== null &&
  (isWished
    ? `This grants what amounts to root, for ${english(rootEnables)}.`
    : `Nothing that amounts to root is granted. --grant-root would allow ${english(rootEnables)}.`)

export const publicSetup = (
  { clusters, checklist, hosts, entries, suggestedEntries, resetLogins, problems }: Setup,
  isComplete: boolean,
): object => ({
  complete: isComplete,
  clusters: clusters.map(publicIdentity),
  checklist: checklist.map(({ id, state, text }) => ({ id, state, text: english(text) })),
  hostsToApprove: hosts.map(({ host }) => host),
  entries,
  suggestedEntries: suggestedEntries ?? [],
  resetLogins,
  problems: problems.map(({ code, message, hint = null }) => ({ code, message, hint })),
})

/** Cuts an exported configuration down to the clusters of the setup, with their entry points. */
export function yamlOf({ clusters: [own] }: Setup, exported: string): string {
  const { clusters = [], entries = [] } = parse(exported) as {
    clusters?: { name: string; dependsOn?: string }[]
    entries?: { cluster: string }[]
  }
  const names = new Set([own?.name])
  for (const each of names) names.add(clusters.find(({ name }) => name === each)?.dependsOn)
  const ownEntries = entries.filter(({ cluster }) => names.has(cluster))
  return stringify(
    { clusters: clusters.filter(({ name }) => names.has(name)), ...(ownEntries.length > 0 && { entries: ownEntries }) },
    { lineWidth: 0 },
  )
}
