/** A probe in words, and as docs/json.md describes it. */
import type { ClusterInfo } from '../../../contract/clusters'
import { checkCommandOf, verdictOf, type ProbeFault, type ProbeRun } from '../../../contract/probe'
import { EXIT } from '../exit-codes'
import { printable, printed, type Outcome } from '../outcome'

const EXIT_CODES = { kept: EXIT.ok, broken: EXIT.notLinearizable, undecided: EXIT.inconclusive } as const
const PHASES = {
  starting: 'Starting the clients',
  healing: 'Undoing the faults',
  settling: 'Reading at every member, removing the keys',
  judging: 'Judging the history',
  done: null,
} as const

const count = (n: number, noun: string): string => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`
const faultText = ({ kind, members }: ProbeFault): string =>
  kind === 'partition' ? `cut ${members.join(', ')} off` : `${kind} ${members.join(' - ')}`

export function progressOf({ phase, elapsedMs, settings, counts, faults }: ProbeRun): string | null {
  if (phase !== 'running') return PHASES[phase]
  return [
    `${Math.floor(elapsedMs / 1_000)} of ${settings.seconds} s`,
    count(counts.ok, 'answer'),
    ...faults.filter(({ untilMs }) => untilMs === null).map(faultText),
  ].join(' · ')
}

const reasonOf = ({ finding, trouble }: ProbeRun): string | null =>
  finding === null ? (trouble ?? 'The probe was cancelled.') : finding.sentence

function linesOf(name: string, run: ProbeRun): readonly (string | false)[] {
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
  const heads = {
    kept: `✓ ${name} kept its promise: ${consistency} (${finding?.check ?? ''}).`,
    broken: `✗ ${name} has broken its promise: ${consistency} (${finding?.check ?? ''}).`,
    undecided: `? It is undecided whether ${name} keeps its promise: ${consistency}.`,
  }
  const [reason, stays, again] = [
    reasonOf(run),
    faults.some(({ untilMs }) => untilMs === null),
    (model === 'list-append' ? null : files.smallest) ?? files.history,
  ]
  return [
    heads[verdictOf(run)],
    reason !== null && `  ${reason}`,
    ...(finding !== null && finding.drawing.length > 0 ? ['', ...finding.drawing.map((line) => `  ${line}`)] : []),
    '',
    `${count(clients, 'client')}, ${count(ok + failed + unknown, 'request')}: ${ok.toLocaleString('en')} answered, ${failed} failed, ${unknown} unknown.`,
    faults.length === 0 ? 'No faults.' : `${count(faults.length, 'fault')}${stays ? '' : ', all undone'}:`,
    ...faults.map(
      (fault) =>
        `  ${seconds(fault.fromMs).padStart(7)}  ${faultText(fault)}, ${fault.untilMs === null ? 'still in force' : `for ${seconds(fault.untilMs - fault.fromMs)}`}`,
    ),
    trouble !== null && trouble !== reason && `! ${trouble}`,
    stays && '  What to do: run `quorate cluster fault heal`.',
    keysLeft !== 0 && `! Keys that begin with ${run.prefix} may be left. Remove them with \`quorate data delete\`.`,
    files.history !== null && `History: ${files.history}`,
    files.smallest !== null && `Smallest failing part: ${files.smallest}`,
    finding !== null && again !== null && `The same again: ${checkCommandOf(again, finding, model)}`,
  ]
}

export function reportOf({ id, name }: ClusterInfo, run: ProbeRun): Outcome {
  const { settings, counts, finding, faults, files, prefix, keysLeft } = run
  return printed(
    printable(
      linesOf(name, run)
        .filter((line) => line !== false)
        .join('\n'),
    ),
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
