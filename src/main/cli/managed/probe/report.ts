/** Formats a consistency test as text, and as JSON according to docs/reference/json.md. */
import type { ClusterInfo } from '#contract/clusters'
import {
  checkCommandOf,
  verdictOf,
  type ConsistencyTestFault,
  type ConsistencyTestRun,
} from '#contract/consistency-test'
import { EXIT } from '../../exit-codes'
import { printed, type Outcome } from '../../outcome'

const EXIT_CODES = { kept: EXIT.ok, broken: EXIT.notLinearizable, undecided: EXIT.inconclusive } as const
const PHASES = {
  starting: 'Starting the clients',
  healing: 'Clearing the faults',
  settling: 'Reading from every member, removing the keys',
  judging: 'Checking the history',
  done: null,
} as const

const pluralize = (n: number, noun: string): string => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`
const faultText = ({ kind, members }: ConsistencyTestFault): string =>
  kind === 'partition' ? `cut ${members.join(', ')} off` : `${kind} ${members.join(' - ')}`

export function formatTestProgress({ phase, elapsedMs, settings, counts, faults }: ConsistencyTestRun): string | null {
  if (phase !== 'running') return PHASES[phase]
  return [
    `${Math.floor(elapsedMs / 1_000)} of ${settings.seconds} s`,
    pluralize(counts.ok, 'answer'),
    ...faults.filter(({ untilMs }) => untilMs === null).map(faultText),
  ].join(' · ')
}

const reasonOf = ({ finding, trouble }: ConsistencyTestRun): string | null =>
  finding === null ? (trouble ?? 'The test was cancelled.') : finding.sentence

function linesOf(name: string, run: ConsistencyTestRun): readonly (string | false)[] {
  const {
    settings: { model, clients },
    counts: { ok, failed, unknown },
    finding,
    faults,
    files,
    keysLeft,
    trouble,
  } = run
  const consistency = model === 'kv' ? run.settings.consistency : model
  const headlines = {
    kept: `✓ ${name} met its guarantee: ${consistency} (${finding?.check ?? ''}).`,
    broken: `✗ ${name} violated its guarantee: ${consistency} (${finding?.check ?? ''}).`,
    undecided: `? The test could not determine whether ${name} meets its guarantee: ${consistency}.`,
  }
  const [reason, hasActiveFaults, recheckFile] = [
    reasonOf(run),
    faults.some(({ untilMs }) => untilMs === null),
    (model === 'list-append' ? null : files.smallest) ?? files.history,
  ]
  return [
    headlines[verdictOf(run)],
    reason !== null && `  ${reason}`,
    ...(finding !== null && finding.drawing.length > 0 ? ['', ...finding.drawing.map((line) => `  ${line}`)] : []),
    '',
    `${pluralize(clients, 'client')}, ${pluralize(ok + failed + unknown, 'request')}: ${ok.toLocaleString('en')} answered, ${failed} failed, ${unknown} unknown.`,
    faults.length === 0
      ? 'No faults.'
      : `${pluralize(faults.length, 'fault')}${hasActiveFaults ? '' : ', all cleared'}:`,
    ...faults.map(
      (fault) =>
        `  ${seconds(fault.fromMs).padStart(7)}  ${faultText(fault)}, ${fault.untilMs === null ? 'still active' : `for ${seconds(fault.untilMs - fault.fromMs)}`}`,
    ),
    trouble !== null && trouble !== reason && `! ${trouble}`,
    hasActiveFaults && '  What to do: run `quorate cluster fault heal`.',
    keysLeft !== 0 &&
      `! Keys that begin with ${run.prefix} may remain in the cluster. Remove them with \`quorate data delete\`.`,
    files.history !== null && `History: ${files.history}`,
    files.smallest !== null && `Smallest failing part: ${files.smallest}`,
    finding !== null &&
      recheckFile !== null &&
      `To check the history again: ${checkCommandOf(recheckFile, finding, model)}`,
  ]
}

export function testReportOutcome({ id, name }: ClusterInfo, run: ConsistencyTestRun): Outcome {
  const { settings, counts, finding, faults, files, prefix, keysLeft } = run
  return printed(
    linesOf(name, run)
      .filter((line) => line !== false)
      .join('\n'),
    EXIT_CODES[verdictOf(run)],
    {
      cluster: { id, name },
      consistency: settings.consistency,
      model: settings.model,
      verdict: verdictOf(run),
      check: finding?.check ?? null,
      reason: reasonOf(run),
      cancelled: run.isCancelled,
      trouble: run.trouble,
      startedAtMs: run.startedAtMs,
      seconds: settings.seconds,
      clients: settings.clients,
      operations: counts,
      faults,
      weaker: finding?.weaker ?? [],
      smallest: finding?.smallest ?? [],
      keys: { prefix, left: keysLeft },
      files,
    },
  )
}
