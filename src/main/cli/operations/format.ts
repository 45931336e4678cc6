/** Plans and runs as text, in English. */
import { describeActivity } from '#contract/member-activity'
import {
  commandsOf,
  isRunning,
  pauseRollsBack,
  isSatisfied,
  type Explanation,
  type OfferedVerb,
  type Plan,
  type PlanCondition,
  type PredictedFailover,
  type Recovery,
  type Run,
  type RunState,
  type StepStatus,
  type PlanStep,
} from '#contract/plans'
import { commandLine } from '#contract/receivers'
import { hasRemedy, oneLine, recommendedBy, type Translations } from '#core/base'
import { formatBytes, formatDuration } from '#core/observe'
import { formatArguments } from '#console/operations/arguments'
import { isFitted, verbatim, paint } from '../../terminal/screen'
import { padded, widthOf, fitted, wrapped } from '../../terminal/wrap'
import { columnLines } from '../columns'
import { briefTime, localTime } from '../local-time'
import { endingPasteably, pasteable } from '../pasteable'

export const indented = (text: string, by: number): string[] =>
  text === '' ? [] : text.split('\n').map((line) => ' '.repeat(by) + line)

export const explanationLines = ({ message, advice }: Explanation): string[] => [
  oneLine(message.en),
  ...(advice === undefined ? [] : [`What to do: ${endingPasteably(advice.en)}`]),
]

export const formatVerbs = (verbs: readonly OfferedVerb[]): string =>
  verbs
    .flatMap((verb) => [
      `${verb.id} ${formatArguments(verb)}`.trimEnd(),
      `    ${verb.description.en}`,
      ...indented(verb.whyNot === null ? '' : `Not offered: ${explanationLines(verb.whyNot).join('\n')}`, 4),
    ])
    .join('\n')

function conditionLines(condition: PlanCondition, isVerbose: boolean): string[] {
  const { code, text, command = '', status, reason, canWaive, isWaived } = condition
  const blocks = !isSatisfied(condition)
  const mark = isWaived ? '~ waived ' : { met: '✓ met    ', 'not-met': '✗ not met', unknown: '? unknown' }[status]
  const why = reason === null ? [] : explanationLines(isWaived ? { message: reason.message } : reason)
  const isOffered = status === 'unknown' && canWaive && blocks && !hasRemedy(reason?.advice, '--waive')
  return [
    ...wrapped(
      `  ${paint(status === 'met' ? 'good' : blocks ? 'critical' : 'warning', mark)}  ${oneLine(text.en)} (${code})`,
      13,
    ),
    ...indented(isVerbose && command ? verbatim(`$ ${command}`) : '', 13),
    ...indented([...why, ...(isOffered ? [`To proceed without this check: --waive ${code}`] : [])].join('\n'), 13),
  ]
}

/** What blocks comes first. */
export function conditionsLines(conditions: readonly PlanCondition[], isVerbose = false): string[] {
  const rankOf = (each: PlanCondition): number => (each.status === 'met' ? 2 : Number(isSatisfied(each)))
  return conditions
    .filter(({ status }) => isVerbose || status !== 'met')
    .sort((one, other) => rankOf(one) - rankOf(other))
    .flatMap((each) => conditionLines(each, isVerbose))
}

const STEP_MARKS: Readonly<Record<StepStatus, string>> = {
  pending: '· pending',
  sent: '… sent   ',
  done: '✓ done   ',
  failed: '✗ failed ',
  undone: '↩ undone ',
}

interface Titled {
  readonly steps: readonly Pick<PlanStep, 'title'>[]
}

export const stepTitle = ({ steps }: Titled, index: number): string =>
  `${index + 1}. ${oneLine(steps[index]?.title.en ?? '')}`

export const formatStep = (plan: Titled, index: number, status: StepStatus): string =>
  `  ${STEP_MARKS[status]}  ${stepTitle(plan, index)}`

const ON_FAILURE = {
  stop: 'a failure stops the operation',
  fail: 'a failure marks the operation as failed',
  continue: 'a failure is only reported',
}

type Step = Pick<PlanStep, 'title' | 'command' | 'userCommands'> & Partial<PlanStep>
type Planned = Pick<Plan, 'conditions' | 'warnings'> & {
  readonly clusterName?: string
  readonly steps: readonly Step[]
  readonly members?: Plan['members']
}

/** Each adds to the one before: the decisive steps, the others, the engine's commands, and Quorate's scripts. */
type Detail = 'decisive' | 'steps' | 'engine' | 'all'

/** A step of a maintenance is a whole operation. */
const isOfMaintenance = ({ memberId }: Step): boolean => memberId === undefined

function commandOf(step: Step, detail: Detail): string {
  if (detail === 'all') return step.command
  const mayBeUsers = isOfMaintenance(step) || (step.host ?? step.onFailure ?? step.userCommands) !== undefined
  return mayBeUsers || detail === 'engine' ? commandsOf(step).shown : ''
}

const notesOf = ({ pausesWrites, resumesWrites, isPointOfNoReturn, onFailure }: Step): string[] => [
  ...(pausesWrites ? ['writes pause'] : []),
  ...(isPointOfNoReturn ? ['point of no return'] : []),
  ...(resumesWrites ? ['writes resume'] : []),
  ...(onFailure ? [ON_FAILURE[onFailure]] : []),
]

const isDecisive = (step: Step): boolean =>
  isOfMaintenance(step) || notesOf(step).length > 0 || commandOf(step, 'decisive') !== ''

const stepLines = ({ steps, members }: Planned, detail: Detail): string[] =>
  steps.flatMap((step, i) => {
    if (detail === 'decisive' && !isDecisive(step)) return []
    const { title, memberId, host } = step
    const notes = notesOf(step)
    const member = members?.[memberId ?? '']
    const prompt = oneLine(host === undefined ? (member ? `${member}> ` : '') : `${host}$ `)
    const command = commandOf(step, detail).replaceAll(
      '\n',
      `\n${detail === 'all' ? padded('', widthOf(prompt)) : paint('faint', prompt)}`,
    )
    return [
      ...wrapped(
        `  ${String(i + 1).padStart(2)}. ${oneLine(title.en)}${notes.length === 0 ? '' : paint('warning', ` [${notes.join(', ')}]`)}`,
        6,
      ),
      ...indented(command && verbatim(paint('faint', prompt) + command), 6),
    ]
  })

function warningLines(warning: Translations, { clusterName }: Planned): string[] {
  const words = recommendedBy(warning).map(({ name, value }) => `${name}=${value}`)
  const line = `  ! ${oneLine(warning.en)}`
  if (words.length === 0 || clusterName === undefined) return [line]
  return [line, `    ${pasteable(commandLine(['quorate', 'plan', clusterName, 'set', ...words]))}`]
}

/** With the question or the next command, that fills a screen of 24. */
const PLAN_LINES_MAX = 22

/** What happens, what it costs, what blocks it, and its steps. Details show as far as there is room. */
export function formatPlanned(
  heading: string,
  costs: readonly (readonly string[])[],
  plan: Planned,
  isVerbose = false,
): string {
  const { conditions, warnings, steps } = plan
  const decisive = steps.filter(isDecisive).length
  const met = conditions.filter(({ status }) => status === 'met').length
  const tally = `${met} of ${conditions.length} met${isVerbose ? '' : '; --verbose lists them, and all commands'}`
  const textWith = (detail: Detail): string =>
    fitted(
      [
        ...wrapped(paint('strong', oneLine(heading))),
        ...columnLines([...costs, ['Conditions', tally]].map((row) => ['', ...row])),
        ...conditionsLines(conditions, isVerbose),
        ...warnings.flatMap((each) => warningLines(each, plan)),
        ...(steps.length === 0
          ? []
          : [
              detail === 'decisive' ? paint('faint', `${decisive} of ${steps.length} steps; --verbose lists all:`) : '',
            ]),
        ...stepLines(plan, detail),
      ].join('\n'),
    )
  if (isVerbose) return textWith('all')
  const fitting = [textWith('engine'), textWith('steps')].find((text) => text.split('\n').length <= PLAN_LINES_MAX)
  return fitting ?? textWith(isFitted() && decisive > 0 && decisive < steps.length ? 'decisive' : 'steps')
}

function formatExpectedPause({ pause, steps }: Plan): string {
  if (pause === null) return 'none'
  const [about, budget] = [`about ${formatDuration(pause.expectedMs)}`, `budget ${formatDuration(pause.budgetMs)}`]
  if (pauseRollsBack({ steps })) return `${about}; ${budget}, which applies only while the console is connected`
  const isMoot = pause.budgetMs < pause.expectedMs && !steps.some(({ usesBudget }) => usesBudget)
  return `${about}; ${isMoot ? '' : `${budget}, but `}the console cannot roll this pause back`
}

/** A row for each setting. Members with the same old and new value share one. */
function settingRows({ settings = [], members }: Plan): string[][] {
  const groups = Map.groupBy(settings, ({ memberId: _id, ...change }) => JSON.stringify(change))
  const shown = (value: string): string => (/^\S+$/.test(value) ? value : JSON.stringify(value))
  return [...groups.values()].flatMap((same) =>
    same.slice(0, 1).map(({ name, before, after, needsRestart }) => {
      const names = same.map(({ memberId }) => members[memberId] ?? memberId).join(', ')
      const change = before === after ? `stays ${shown(after)}` : `${shown(before)} → ${shown(after)}`
      return ['Setting', oneLine(`${name}: ${change} on ${names}${needsRestart ? ', with a restart' : ''}`)]
    }),
  )
}

function formatFailover({ headline, duration, loss }: PredictedFailover): string {
  const pause = duration && `Writes would stop for ${duration.minMs / 1_000} to ${duration.maxMs / 1_000} s`
  return oneLine([headline.en, pause, loss && `Would lose: ${loss.en}`].filter(Boolean).join('. '))
}

const failoverRows = ({ failover }: Plan): string[][] =>
  failover
    ? [
        ['Failover now', formatFailover(failover.now)],
        ['Failover after', formatFailover(failover.after)],
      ]
    : []

export function formatPlan(plan: Plan, isVerbose?: boolean): string {
  const { candidate, tolerates } = plan
  const count = (failures: number | null): string => String(failures ?? 'unknown')
  const costs = [
    ...settingRows(plan),
    ...failoverRows(plan),
    ['Write pause', formatExpectedPause(plan)],
    ['Data loss', plan.loss?.en ?? 'none'],
    [
      'Tolerates',
      `${count(tolerates.now)} ${tolerates.now === 1 ? 'failure' : 'failures'} now, ${count(tolerates.during)} during, ${count(tolerates.after)} after`,
    ],
    ...plan.undo.en.split('\n').flatMap((line, at) => (line.trim() ? [[at === 0 ? 'Undo' : '', line.trim()]] : [])),
    ...(candidate?.why ? [['Candidate', candidate.why.en]] : []),
  ]
  return formatPlanned(`Plan ${plan.id} for ${plan.clusterName}: ${plan.summary.en}`, costs, plan, isVerbose)
}

export function formatNextCommand({ id, canApply, expiresAtMs, needsConfirmation, needsApproval }: Plan): string {
  if (!canApply) return '✗ This plan cannot be applied. Nothing was changed.'
  const apply = pasteable(`quorate apply ${id}${needsConfirmation ? ' --confirm NAME' : ''}`)
  return [
    `Nothing was changed. To run this plan (valid until ${briefTime(expiresAtMs)}): ${apply}`,
    ...(needsConfirmation ? ["The cluster is marked critical: replace NAME with the cluster's name to confirm."] : []),
    ...(needsApproval ? [`Someone other than the plan's author must approve it first: quorate approve ${id}`] : []),
  ].join('\n')
}

const STATE_SENTENCES: Readonly<Record<RunState, string>> = {
  running: 'is running',
  'rolling-back': 'is rolling back',
  interrupted: 'was interrupted: its console exited',
  done: 'is done',
  'rolled-back': 'was rolled back',
  failed: 'has failed',
  halted: 'stopped half way',
  unknown: 'was sent, and its effect is unknown',
  abandoned: 'was cancelled, and the cluster was left as it was',
}

const RECOVERY_SENTENCES: Readonly<Record<Recovery, string>> = {
  undo: 'The console is still watching, and will complete the rollback as soon as that is possible and safe.',
  continue: 'The console is still watching, and will finish the operation as soon as that is possible and safe.',
  watch: 'The console is still watching, and will cancel any command that could still take effect.',
}
const UNWATCHED =
  'No console is watching this operation. A running console that is allowed to operate this cluster will resume it automatically: quorate serve'

/** Polls only bracket a pause, so the upper bound is rounded up, and the lower one down. */
export function formatPause({ pausedForMs, pausedAtLeastMs = 0 }: Run): string {
  if (pausedForMs === null) return '-'
  const [unit, stepMs, steps] = pausedForMs < 1_000 ? (['ms', 1, 1] as const) : (['s', 100, 10] as const)
  const least = Math.floor(pausedAtLeastMs / stepMs) / steps
  return `${least > 0 ? `${least}–` : 'at most '}${Math.ceil(pausedForMs / stepMs) / steps} ${unit}`
}

function pauseLine(run: Run): string {
  if (run.pausedThrough === undefined) return `Writes paused for ${formatPause(run)}.`
  const { address, aboutMs } = run.pausedThrough
  const seconds = (aboutMs / 1_000).toFixed(1)
  return oneLine(`Writes paused for about ${seconds} s through ${address}, and for ${formatPause(run)} at the members.`)
}

const formatCopied = ({ bytes, totalBytes }: NonNullable<Run['copied']>): string =>
  `Copied ${formatBytes(bytes)} of about ${formatBytes(totalBytes)}.`

function checkLines({ check }: Run): string[] {
  const { findings = [], unchecked = [] } = check ?? {}
  return [
    ...(findings.length === 0 ? [] : [paint('warning', 'These changes were not in the plan:')]),
    ...findings.map(({ message }) => `  ! ${oneLine(message.en)}`),
    ...unchecked.map(({ message }) => oneLine(message.en)),
  ]
}

/** The state of a run, and what the user can do next. */
export function formatOutcome(run: Run): string {
  const { plan, state, pausedSinceMs, pausedForMs, failure, results } = run
  const choices = [...(run.canContinue ? ['continue'] : []), ...(run.canUndo ? ['undo'] : [])]
  return [
    oneLine(`Operation ${plan.id} (${plan.verb} on ${plan.clusterName}) ${STATE_SENTENCES[state]}.`),
    ...(pausedSinceMs === null
      ? []
      : [`The operation paused writes at ${localTime(pausedSinceMs)}, and has not resumed them.`]),
    ...(pausedSinceMs !== null || pausedForMs === null ? [] : [pauseLine(run)]),
    ...(run.activity ? [oneLine(describeActivity(run.activity).en)] : []),
    ...(run.copied ? [formatCopied(run.copied)] : []),
    ...results.map(({ en }) => oneLine(en)),
    ...(failure === null ? [] : explanationLines(failure)),
    ...checkLines(run),
    ...(run.recovery === undefined || isRunning(run)
      ? []
      : [run.isWatched ? RECOVERY_SENTENCES[run.recovery] : UNWATCHED]),
    ...choices.map((choice) => `To ${choice} it: ${pasteable(`quorate operations ${choice} ${plan.id}`)}`),
    ...(run.canContinue ? [`To leave the cluster as it is: ${pasteable(`quorate operations cancel ${plan.id}`)}`] : []),
  ].join('\n')
}

export const formatRun = (run: Run): string =>
  [
    oneLine(run.plan.summary.en),
    oneLine(
      `Applied by ${run.operator} at ${localTime(run.startedAtMs)}${run.reason === null ? '.' : `: ${run.reason}`}`,
    ),
    '',
    ...run.steps.map((status, i) => formatStep(run.plan, i, status)),
    '',
    formatOutcome(run),
  ].join('\n')
