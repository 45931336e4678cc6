/** Builds the accounts of errors in log files, of which no poll has seen anything. */
import type { Diagnosis } from '#contract/diagnosis'
import { judgementMessage } from '#contract/judgement-messages'
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import type { EventKind } from '#contract/log-timeline'
import type { LocalizedMessage } from '#core/observe'
import type { Capture } from '../../diagnosis/causes/capture'
import type { Burst } from '../../diagnosis/files/bursts'
import type { Failure } from '../../diagnosis/files/failures'
import { createAccount, type Account } from '../incidents/account'

const TITLE_LINES_MAX = 4

/** The first that a burst has gives its title. */
const TITLES: readonly (readonly [EventKind, (failure: Failure) => LocalizedMessage])[] = [
  ['switched', ({ parameters: { from = '', to = '' } }) => judgementMessage('title.failover.from', { from, to })],
  ['failover-aborted', ({ parameters: { from = '' } }) => judgementMessage('title.logged-abort', { name: from })],
  ['no-leader', ({ line, last = line }) => judgementMessage('title.logged-vacancy', { forMs: last.atMs - line.atMs })],
  ['quorum-lost', ({ line }) => judgementMessage('title.logged-minority', { name: line.nodeId })],
  ['primary-down', ({ parameters: { from = '' } }) => judgementMessage('title.went-down', { names: from })],
]

export function accountOfBurst(capture: Capture, diagnosis: Diagnosis, { toMs, lines, failures }: Burst): Account {
  const [titled] = TITLES.flatMap(([kind, titleOf]) =>
    failures.filter((each) => each.kind === kind).map((failure) => ({ failure, title: titleOf(failure) })),
  )
  // The other members' errors may have nothing to do with a known fault.
  const named = diagnosis.chain.find(({ isCause, nodeIds }) => isCause && capture.nodeIds.includes(nodeIds[0] ?? ''))
  const nodeIds = named?.nodeIds ?? capture.nodeIds
  const savedIds = new Set(capture.members.flatMap((member) => member.lines.map(({ id }) => id)))
  const proving = titled
    ? [titled.failure.line, ...(titled.failure.last ? [titled.failure.last] : [])]
    : lines.filter(({ nodeId }) => nodeIds.includes(nodeId))
  const account = createAccount(LOG_FILES_CLUSTER_ID, 'files', capture.sinceMs, {
    rank: 0,
    family: 'other',
    cause: 'logged-errors',
    nodeIds: [...nodeIds],
    sentence: titled?.title ?? judgementMessage('title.logged-errors', { names: nodeIds.join(', ') }),
    lineIds: proving.flatMap(({ id }) => (savedIds.has(id) ? id : [])).slice(0, TITLE_LINES_MAX),
    advice: 'step.check-present',
  })
  return { ...account, diagnosis, untilMs: toMs }
}
