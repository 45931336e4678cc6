/** The steps that turn the primary into a standby. SQL cannot do that, so they run on its host. */
import { commandFailure } from '#console/operations/command-failure'
import { namesOf } from '#console/operations/members'
import { runStart } from '#console/operations/restart/transition'
import { joined, listedNames, remedy, t, TextError } from '#core/base'
import { OperationError } from '#console/operations/verb'
import { retry, sleep, waitUntil } from '#console/platform/time/wait'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { besideServer } from '#console/operations/deployment'
import { timelineOf } from '../wal-positions'
import { asOwner, outputOf, parseControlData, runWithPreamble, type Host } from './host'
import { readLog, type PgStep } from './promotion-steps'
import { readPosition, readStatus, type Member, type Named, type PgContext } from './server'
import type { Follower } from './succession'

export interface Demotion {
  readonly old: Follower
  readonly host: Host
  readonly successor: Member
  /** All members but the old primary. */
  readonly others: readonly Named[]
}

/** What a rollback needs to know. */
type Reversal = Omit<Demotion, 'old'> & { readonly old: Named }

/** For a stop or a start, which may include crash recovery. */
const SERVICE_TIMEOUT_MS = 120_000
/** A shutdown that takes longer may be waiting for a client or a standby. */
const SLOW_SHUTDOWN_MS = 400
/** Writes are paused while a member that hangs is asked for its role. */
const ROLE_TIMEOUT_MS = 1_000
const POLL_MS = 20
/** The journal's key for the position of the shutdown checkpoint. */
const CHECKPOINT = 'shutdown-checkpoint'
/** The journal's key for the time at which the primary was taken out of service. */
const WITHDRAWN_AT = 'withdrawn-at'
/** After this long without a primary, somebody may have promoted a standby that the console cannot see. */
const BLIND_ROLLBACK_MS = 60_000

const IF_STOPPING = 'grep -q ^stopping postmaster.pid'
const IF_STOPPED = 'test ! -e postmaster.pid'
/** Turns a smart shutdown, which waits for all clients, into a fast one. Also lists WAL that is not archived yet. */
const HURRY = asOwner(
  `${IF_STOPPING} && pg_ctl stop -m fast -W && pg_controldata && ls pg_wal/archive_status | grep ready$ | head -n 1`,
)
/** After the shutdown checkpoint the data is clean, and only WAL senders and the archiver are left. */
const END_SENDERS = asOwner(`${IF_STOPPING} && pg_ctl stop -m immediate -W`)
/** The second test shows that no service manager has restarted the server before the file was there. */
const FENCE = asOwner(
  `${IF_STOPPED} && touch standby.signal && sync standby.signal . && ${IF_STOPPED} && pg_controldata`,
)
const MARK = asOwner('touch standby.signal && sync standby.signal .')
const UNFENCE = asOwner('rm -f standby.signal')
const IS_FENCED = asOwner('ls standby.signal')

/** Runs `start` only if `first` succeeds. */
const startAfter = (first: string, { service }: Host): string => `${first} || exit\n${service.start}`

/** Speeds up a shutdown in progress. Once its checkpoint is written, it is cut short if `mayEnd` agrees. */
async function hurry(
  context: PgContext,
  host: Host,
  mayEnd: (checkpoint: bigint, isArchived: boolean) => Promise<boolean> | boolean,
): Promise<void> {
  const { output } = await runWithPreamble(context, host, besideServer(host.service, HURRY))
  const { state, checkpoint } = parseControlData(output)
  if (state === 'shut down' && checkpoint !== null && (await mayEnd(checkpoint, !/\.ready$/m.test(output))))
    await runWithPreamble(context, host, besideServer(host.service, END_SENDERS))
}

async function start(context: PgContext, host: Host, first: string): Promise<void> {
  const isUp = async (): Promise<boolean> => ['primary', 'standby'].includes(await context.control(host.id).state())
  const result = await runStart(context, host.id, host.service, isUp, `${host.preamble}\n${startAfter(first, host)}`)
  if (result !== null) outputOf(host, result)
}

/** A standby on a later timeline shows a promotion, even if the new primary does not respond. */
async function assertNoOtherPrimary(context: PgContext, { old, successor, others }: Reversal): Promise<void> {
  const states = await Promise.all(
    others.map(async ({ id }) => {
      const control = context.control(id)
      const state = await control.state(ROLE_TIMEOUT_MS)
      return state === 'standby' && timelineOf(await readStatus(control)) > successor.server.timeline ? 'forked' : state
    }),
  )
  const [primary, forked] = [others[states.indexOf('primary')], others[states.indexOf('forked')]]
  if (primary !== undefined || forked !== undefined)
    throw new OperationError({
      message: primary
        ? t`${primary.name} has been promoted, so ${old.name} must not become a primary again.`
        : t`The upstream of ${forked?.name ?? ''} has been promoted, so ${old.name} must not become a primary again.`,
      advice: t`Rejoin ${old.name} as a standby of the new primary. If it cannot follow the new primary, use pg_rewind.`,
    })
  if (states.includes('standby') || Date.now() - Number(context.recall(WITHDRAWN_AT)) < BLIND_ROLLBACK_MS) return
  if ((await context.control(old.id).state(ROLE_TIMEOUT_MS)) !== 'primary')
    throw new TextError(
      t`No response from ${listedNames(namesOf(others))}. If no standby has been promoted, start ${old.name} without standby.signal.`,
    )
}

/** A failed host command does not make a rollback unsafe, and a plain Error is retried. */
const retried = (error: Error): Promise<never> =>
  Promise.reject(error instanceof OperationError ? new TextError(error.explanation.message) : error)

async function restorePrimary(context: PgContext, reversal: Reversal): Promise<void> {
  const { host } = reversal
  const control = context.control(host.id)
  // A stop command that was just terminated may still have signalled the server.
  if ((await control.state()) === 'primary') await sleep(SLOW_SHUTDOWN_MS)
  for (let isStarted = false, state = await control.state(); state !== 'primary'; state = await control.state()) {
    context.signal.throwIfAborted()
    if (state === 'standby') {
      await assertNoOtherPrimary(context, reversal)
      await context
        .shell(host.id, host.service.stop)
        .then((result) => outputOf(host, result))
        .catch(retried)
    } else if (state === 'unavailable' && !isStarted) await hurry(context, host, () => true)
    else if (state === 'down' && !isStarted) {
      await assertNoOtherPrimary(context, reversal)
      // Writes are paused, so a start that takes too long must show as a halted run, which the console takes further.
      await start({ ...context, keepWaiting: () => undefined }, host, UNFENCE).catch(retried)
      isStarted = true
    }
    await sleep(POLL_MS)
  }
}

async function unfence(context: PgContext, reversal: Reversal): Promise<void> {
  const { host } = reversal
  await assertNoOtherPrimary(context, reversal)
  await runWithPreamble(context, host, UNFENCE)
    .then((result) => outputOf(host, result))
    .catch(retried)
}

const hasReplayed = async (context: PgContext, { id }: Named, checkpoint: bigint): Promise<boolean> =>
  (await readPosition(context.control(id), 'replayed')) > checkpoint

export function stopStep(demotion: Demotion): PgStep {
  const { old, host, successor } = demotion
  const isDown = async (context: PgContext): Promise<boolean> => (await context.control(old.id).state()) === 'down'
  return {
    id: 'stop-primary',
    memberId: old.id,
    host: host.service.host,
    title: t`Stop ${old.name}`,
    command: [
      host.service.stop,
      '# If the shutdown waits for a client, or after its checkpoint for a standby:',
      host.preamble,
      HURRY,
      END_SENDERS,
      '# To roll back:',
      startAfter(UNFENCE, host),
    ].join('\n'),
    stopsMember: true,
    pausesWrites: true,
    // Somebody may start the server while no console is running.
    lapses: true,
    timeoutMs: SERVICE_TIMEOUT_MS,
    advice: t`Check that ${old.name}’s stop command stops the server and then exits, or allow a longer pause with ${remedy.flag('--max-pause')}.`,
    isDone: isDown,
    async send(context) {
      const { signal } = context
      context.remember(WITHDRAWN_AT, String(Date.now()))
      const isStopped = context.shell(old.id, host.service.stop).then(async (result) => {
        outputOf(host, result)
        await waitUntil(() => isDown(context), { timeoutMs: SERVICE_TIMEOUT_MS, intervalMs: POLL_MS, signal })
        return true
      })
      const mayEnd = async (checkpoint: bigint, isArchived: boolean): Promise<boolean> =>
        isArchived && (await hasReplayed(context, successor, checkpoint))
      while (!(await withTimeoutOr(isStopped, SLOW_SHUTDOWN_MS, false)))
        await hurry(context, host, mayEnd).catch(() => undefined)
    },
    undo: (context) => restorePrimary(context, demotion),
  }
}

/** From here on, the old primary can start only as a standby. */
export function fenceStep(demotion: Demotion): PgStep {
  const { old, host } = demotion
  return {
    id: 'fence-primary',
    memberId: old.id,
    host: host.service.host,
    title: t`Mark ${old.name} as a standby, and check that it shut down cleanly`,
    command: [host.preamble, FENCE, '# To roll back:', UNFENCE].join('\n'),
    async send(context) {
      // The server closes its port just before it removes postmaster.pid.
      const { output } = await retry(
        () => runWithPreamble(context, host, FENCE),
        ({ exitCode }) => exitCode !== 0,
        { timeoutMs: SLOW_SHUTDOWN_MS, intervalMs: POLL_MS, signal: context.signal },
      )
      const { state, checkpoint } = parseControlData(output)
      const ranAsStandby = state === 'shut down in recovery' && context.recall(CHECKPOINT) === String(checkpoint)
      if (checkpoint !== null && (state === 'shut down' || ranAsStandby))
        return context.remember(CHECKPOINT, String(checkpoint))
      throw new OperationError({
        message: t`${old.name} did not shut down cleanly, or was started again, so the candidate may lack some of its WAL.`,
        advice: t`Use a stop command that performs a fast shutdown, through the service manager if there is one.`,
      })
    },
    undo: (context) => unfence(context, demotion),
  }
}

export const KEEP_DOWN = t`The old primary will accept writes if it is started in its current state. Keep it from starting, even after a reboot, until it is rewound.`

/** For a failover. The primary may have been lost to its disk, so a failure to write there is only reported. */
export function fenceLostPrimaryStep(reversal: Reversal): PgStep {
  const { old, host } = reversal
  return {
    id: 'fence-old-primary',
    memberId: old.id,
    host: host.service.host,
    title: t`Make ${old.name} start only as a standby`,
    command: [host.preamble, MARK, '# To roll back:', UNFENCE].join('\n'),
    advice: KEEP_DOWN,
    async send(context) {
      context.remember(WITHDRAWN_AT, String(Date.now()))
      const result = await runWithPreamble(context, host, MARK)
      if (result.exitCode !== 0) context.report(joined(commandFailure(host, result).message, KEEP_DOWN))
    },
    async undo(context) {
      await unfence(context, reversal)
      // A service manager may have started it meanwhile.
      if ((await context.control(old.id).state()) === 'standby') await restorePrimary(context, reversal)
    },
  }
}

export const drainStep = ({ old, successor }: Demotion): PgStep => ({
  id: 'await-shutdown-checkpoint',
  memberId: successor.id,
  title: t`Wait until ${successor.name} has replayed all WAL from ${old.name}`,
  command: '',
  advice: t`Check that ${successor.name} is streaming and replaying WAL, or choose another standby.`,
  async isDone(context) {
    const checkpoint = context.recall(CHECKPOINT)
    return checkpoint !== undefined && hasReplayed(context, successor, BigInt(checkpoint))
  },
})

export const startStandbyStep = ({ old, host, successor }: Demotion): PgStep => ({
  id: 'start-standby',
  memberId: old.id,
  host: host.service.host,
  title: t`Start ${old.name} as a standby`,
  command: `${host.preamble}\n${startAfter(IS_FENCED, host)}`,
  timeoutMs: SERVICE_TIMEOUT_MS,
  advice: readLog(old),
  async isDone(context) {
    const state = await context.control(old.id).state()
    if (state === 'standby' || state === 'down') return state === 'standby'
    if (state !== 'primary') throw new TextError(t`${old.name} is not accepting connections.`)
    throw new OperationError({
      message: t`${old.name} is running as a primary alongside ${successor.name}.`,
      advice: t`Stop ${old.name} immediately, keep a copy of its data, and rejoin it with pg_rewind.`,
    })
  },
  send: (context) => start(context, host, IS_FENCED),
})
