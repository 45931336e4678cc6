/** How many bytes of a server's replication stream the leader lacks, and the steps that save them. */
import type { FoundWrites } from '#contract/lost-writes'
import { t } from '#core/base'
import { isUnknown } from '#core/observation'
import type { Rejoin, Target } from '#console/operations/repair/hook'
import { fieldsOf, readHost } from '#console/operations/repair/host'
import { proven } from '#console/operations/repair/shell'
import { lastReportOf } from '#console/operations/repair/start-role'
import { measureSave, saveStep, takesSpace, type SaveSize } from '#console/operations/repair/steps'
import { OperationError, type Step } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { numericField, type Fields } from '../fields'
import { isPrimary } from '../info'
import { offsetOf, sharesHistory } from './candidate'
import type { RedisContext, RedisControl } from './control'
import type { Member } from './group'

const PAUSE_MS = 1_800_000
const POLL_INTERVAL_MS = 100
const NONE: FoundWrites = { state: 'none', count: 0, unit: 'bytes' }

const DESCRIBE = `echo "files=$(files | wc -l)"; echo "path=$dir"
echo "head=$(od -An -v -tx1 -N512 "$dir/$dbfilename" | tr -d ' \\n')"`
/** A rewrite of the AOF may remove a file meanwhile, which fails the step. */
const SAVE = `files | while read -r file; do mkdir -p "$(dirname "$saved/$file")"; keep "$dir/$file" "$saved/$file"; done`

export const measureFiles = (context: RedisContext, target: Target): Promise<SaveSize> =>
  measureSave(context, target, 'files | while read -r file; do stat -Lc %s "$dir/$file"; done')

/** Returns an auxiliary field from the start of an RDB, unless it is compressed. */
export function rdbField(head: Buffer, name: string): string | undefined {
  const key = Buffer.from([0xfa, name.length, ...Buffer.from(name)])
  const value = head.includes(key) ? head.subarray(head.indexOf(key) + key.length) : Buffer.alloc(0)
  const [kind = 0xff] = value
  const width = [1, 2, 4][kind - 0xc0]
  if ((width ?? kind) >= value.length) return undefined
  return width ? String(value.readIntLE(1, width)) : kind < 64 ? value.toString('latin1', 1, 1 + kind) : undefined
}

/** Null if the leader does not know that history. */
function bytesAhead(leader: Fields, history: string | undefined, offset: number): number | null {
  if (history === leader.get('master_replid')) return 0
  const ahead = Math.max(0, offset - numericField(leader, 'second_repl_offset') + 1)
  return history === leader.get('master_replid2') && Number.isFinite(ahead) ? ahead : null
}

/** A primary may take further writes, so it never has none. */
export function inMemory(own: Fields, leader: Fields): FoundWrites {
  // A replica that was promoted by mistake knows the fork itself.
  const count =
    own.get('master_replid2') === leader.get('master_replid')
      ? bytesAhead(own, leader.get('master_replid'), offsetOf(own))
      : bytesAhead(leader, own.get('master_replid'), offsetOf(own))
  return count === 0 && !isPrimary(own) ? NONE : { state: 'on-disk', count: count || null, unit: 'bytes' }
}

/** Only a partial resynchronization leaves it the former history as its second. */
export const wasOverwritten = (own: Fields, leader: Fields): boolean =>
  sharesHistory(own, leader) && own.get('master_replid2') !== leader.get('master_replid2')

/** An AOF has no offsets, so the count is that of the last poll or the RDB, whichever is later. */
export async function onDisk(
  context: RedisContext,
  target: Target,
  { leader }: Pick<Rejoin, 'leader'>,
): Promise<FoundWrites> {
  const { files, path = '', head = '' } = fieldsOf(await readHost(context, target, `${proven(target)}\n${DESCRIBE}`))
  const [info, rdb, group] = [
    await context.control(leader.id).info(),
    Buffer.from(head, 'hex'),
    lastReportOf(target)?.groups[0],
  ]
  const seen = [group?.log.last, group?.log.applied].flatMap((each) =>
    each === undefined || isUnknown(each) ? [] : each,
  )
  if (seen.some(({ lineage }) => lineage === info.get('master_replid'))) return NONE
  const count = Math.max(
    bytesAhead(info, rdbField(rdb, 'repl-id'), Number(rdbField(rdb, 'repl-offset'))) ?? 0,
    ...seen.map(({ lineage, value }) => bytesAhead(info, lineage, Number(value)) ?? 0),
  )
  const amount = count > 0 ? { count, isLowerBound: true } : { count: null }
  return files === '0'
    ? { state: 'gone', unit: 'bytes', ...amount }
    : { state: 'on-disk', unit: 'bytes', path, ...amount }
}

export const saveStopped = (target: Target, writes: FoundWrites, size?: SaveSize): Step<RedisControl> =>
  saveStep(target, { script: `unused\n${SAVE}`, size, found: () => writes })

/** Throws if it has another history than `history`, as after a sentinel has made it a replica. */
async function readUnchanged(context: RedisContext, { id, name }: Member, history: string): Promise<Fields> {
  const info = await context.control(id).info()
  if (info.get('master_replid') === history && info.get('master_sync_in_progress') !== '1') return info
  throw new OperationError({
    message: t`${name} has restarted or resynchronized in the meantime, so its unreplicated writes may be gone.`,
    advice: t`Check the cluster, and make a new plan.`,
  })
}

/** All three are repeated by the next console, since the pause may have ended. `bytes` is the snapshot's size. */
export function saveRunning(
  target: Target,
  leader: Member,
  history: string,
  bytes: number,
  size?: SaveSize,
): Step<RedisControl>[] {
  const { member } = target
  const { id, name } = member
  async function untilIdle(context: RedisContext): Promise<Fields> {
    for (;;) {
      const info = await readUnchanged(context, member, history)
      if (info.get('rdb_bgsave_in_progress') !== '1' && info.get('aof_rewrite_in_progress') !== '1') return info
      await sleep(POLL_INTERVAL_MS, context.signal)
    }
  }
  const save = saveStep<RedisControl>(target, {
    script: `[ -n "$(find "$dir/$dbfilename" -newermt "@$((saved_at - 60))")" ] || fail "The snapshot is not in $dir."\n${SAVE}`,
    size: size && { ...size, bytes: size.bytes + bytes },
    secrets: async (context) =>
      `saved_at=${numericField(await readUnchanged(context, member, history), 'rdb_last_save_time', 0)}`,
    found: async (context) =>
      inMemory(await readUnchanged(context, member, history), await context.control(leader.id).info()),
  })
  return [
    {
      id: 'pause',
      memberId: id,
      title: t`Pause writes on ${name}`,
      command: `CLIENT PAUSE ${PAUSE_MS} WRITE`,
      lapses: true,
      changesTopology: true,
      async send(context) {
        await readUnchanged(context, member, history)
        await context.control(id).send('client', 'pause', String(PAUSE_MS), 'write')
      },
      undo: async (context) => void (await context.control(id).send('client', 'unpause')),
    },
    {
      id: 'snapshot',
      memberId: id,
      title: t`Save ${name}’s data to disk`,
      command: 'BGSAVE',
      effects: [takesSpace(target, bytes)],
      timeoutMs: PAUSE_MS,
      async send(context) {
        await untilIdle(context)
        await context.control(id).send('bgsave')
        if ((await untilIdle(context)).get('rdb_last_bgsave_status') === 'ok') return
        throw new OperationError({
          message: t`BGSAVE has failed on ${name}.`,
          advice: t`Check the server’s log and free disk space, and continue the operation.`,
        })
      },
    },
    save,
  ]
}
