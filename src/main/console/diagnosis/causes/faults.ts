/** Finds what ails a member that runs. A fault counts only if it can lead to one of the incident's alerts. Pure. */
import type { BlockingRow, MemberSessions } from '#contract/sessions'
import type { Fault } from '../../engines/cause-table'
import { TIMING, type Capture } from './capture'
import { between, cause, firstOf, fullVolume, type Finding, type Member } from './finding'

/** Classes of symptoms, by the words in the codes of rules. */
export const SYMPTOMS = {
  down: /^(refused|silent|ended|killed|node-failed|not-observed|host-(away|down|reboot))|not-running|api-silent|went-back|loading/,
  leadership:
    /quorum|leader|stepped-down|majority|disagree|two-primaries|unlocked|non-primary|dependency|unguarded|data-lost|primaries-at-once|former-primary|primary-unconfirmed/,
  store: /store-unseen/,
  writes: /writes|commits|canary|proposals|commit-lock|sync-wait/,
  replication:
    /stalled|\blag\b|behind|replay|-stopped|upstream|source-|follow|astray|sync-l|standby|replica-|slot-|take-over|too-low/,
  network: /partition|link-|cut-off|seen-as-down|outside-group/,
  disk: /disk|inodes|host-io|not-saved|file-store|fsync|rollbacks/,
  connections: /connections|clients/,
  quota: /quota|disk-full|alarm/,
} as const
type Symptom = keyof typeof SYMPTOMS

export const shows = ({ codes }: Pick<Capture, 'codes'>, ...symptoms: readonly Symptom[]): boolean =>
  symptoms.some((symptom) => codes.some((code) => SYMPTOMS[symptom].test(code)))

/** What each fault can lead to. Of several at one member, the first is the cause. */
const LEADS_TO: readonly (readonly [Fault, ...Symptom[]])[] = [
  ['disk-full', 'disk', 'writes', 'replication', 'leadership', 'down'],
  ['disk-error', 'disk', 'writes', 'replication', 'leadership'],
  ['quota', 'quota'],
  ['switchover', 'leadership'],
  ['store-lost', 'store', 'leadership', 'down'],
  ['write-lock', 'writes', 'replication'],
  ['log-removed', 'replication'],
  ['diverged', 'replication'],
  ['setting-too-low', 'replication'],
  ['apply-failed', 'replication'],
  ['login-refused', 'replication'],
  ['buffer-limit', 'replication'],
  ['no-memory', 'disk'],
  ['connection-limit', 'connections'],
  ['slow-disk', 'disk', 'writes', 'leadership'],
]

export function findFault(member: Member, capture: Capture, untilMs: number): Finding | undefined {
  const { sinceMs, earliestMs } = capture
  const lines = between(member.lines, earliestMs, untilMs)
  for (const [kind, ...symptoms] of LEADS_TO) {
    if (!shows(capture, ...symptoms)) continue
    const overAt = lines.findLastIndex(
      (line) => line.atMs < sinceMs - TIMING.slackMs && (line.kind === 'ready' || line.clears === kind),
    )
    const logged = firstOf([kind], member, lines.slice(overAt + 1))
    const full = kind === 'disk-full' ? fullVolume(member, 'data', untilMs) : undefined
    if (full && logged) return { ...full, atMs: logged.atMs, lines: logged.lines }
    if (full && shows(capture, 'disk', 'writes', 'replication')) return full
    // A lock is logged once, and lasts. Any other fault must be current.
    if (logged?.lines.some(({ atMs }) => kind === 'write-lock' || atMs >= sinceMs - TIMING.togetherMs)) return logged
  }
  return undefined
}

const LASTING_MS = 2_000

/** Returns the lock queues that are no passing contention, each with its root first. */
export function queuesOf(sessions: MemberSessions | null): BlockingRow[][] {
  const queues: BlockingRow[][] = []
  for (const row of sessions?.blocking ?? [])
    if (row.depth === 0) queues.push([row])
    else queues.at(-1)?.push(row)
  return queues.filter(
    (rows) =>
      // A holder that waits for a replica or the disk is a victim itself.
      (rows[0]?.state === 'waiting' ? /\block\b/i.test(rows[0].waitsFor ?? '') : rows.length > 1) &&
      rows.some(({ stateMs, transactionMs }) => Math.max(stateMs ?? 0, transactionMs ?? 0) >= LASTING_MS),
  )
}

export function findLock(member: Member, capture: Capture): Finding | undefined {
  const { sessions } = member
  const [root, ...waiters] =
    queuesOf(sessions).find((rows) =>
      rows.some(({ kind }) => kind === 'replay')
        ? shows(capture, 'replication', 'writes')
        : shows(capture, 'writes', 'connections'),
    ) ?? []
  if (root === undefined || sessions === null) return undefined
  const atMs =
    sessions.atMs - Math.max(root.transactionMs ?? 0, ...[root, ...waiters].map(({ stateMs }) => stateMs ?? 0))
  if (atMs > capture.sinceMs + TIMING.togetherMs) return undefined
  const key = root.state === 'waiting' ? 'lock.unknown' : waiters[0]?.isInferred ? 'lock.inferred' : 'lock'
  return { ...cause(key, member, Math.round(atMs)), parameters: { session: root.id, count: root.blocks } }
}
