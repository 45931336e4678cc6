/** The size of 30 days of one Redis cluster of three under writes, extrapolated from three days on a virtual clock. */
import fs from 'node:fs'
import { seededRandom, UNIT_MS } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { History } from '#console/clusters/history'
import {
  at,
  attached,
  NOW_MS,
  OTHER_REPLICA,
  PRIMARY,
  REPLICA,
  replication,
  server,
  withFields,
} from '#console/engines/drivers/redis/recorded.fixture'

/** A prime, so that no downsampled hour has the same round twice. */
const ROUNDS = 1_201

/** Passes recorded replies, with the numbers of a varying load, through the driver. */
async function pollRounds(pollMs: number): Promise<NodeObservation[][]> {
  const [random, mocks] = [seededRandom(3), replication()]
  const poll = attached(at(27_001), mocks)
  const rounds: NodeObservation[][] = []
  let [offset, writes] = [50_000_000, 0]
  while (rounds.length < ROUNDS + 20) {
    writes += random.integer(pollMs / 10, pollMs / 5)
    offset += random.integer(pollMs * 5, pollMs * 10)
    const trailing = (): string => String(offset - random.integer(0, 5_000))
    for (const [i, recorded] of [PRIMARY, REPLICA, OTHER_REPLICA].entries()) {
      const own = i === 0 ? String(offset) : trailing()
      const replica = (port: number) =>
        `ip=127.0.0.1,port=${port},state=online,offset=${trailing()},lag=${random.integer(0, 2)}`
      const info = withFields(recorded, {
        master_repl_offset: own,
        repl_backlog_first_byte_offset: String(Number(own) - 1_048_576),
        used_memory: String(30_000_000 + 8 * random.integer(0, 5_000)),
        used_memory_rss: String(42_000_384 + 4_096 * random.integer(0, 20)),
        instantaneous_ops_per_sec: String(random.integer(100, 200)),
        total_commands_processed: String(writes),
        rdb_changes_since_last_save: String(writes),
        ...(i === 0
          ? { slave0: replica(27_002), slave1: replica(27_003) }
          : { slave_repl_offset: own, slave_read_repl_offset: own }),
      })
      mocks.set(at(27_001 + i), server(info))
    }
    const { said } = await poll(pollMs)
    rounds.push([27_001, 27_002, 27_003].flatMap((port) => said(port) ?? []))
  }
  return rounds.slice(-ROUNDS)
}

export async function month(
  file: string,
  pollMs: number,
  open: (file: string, clock: { nowMs: number }) => History,
): Promise<Record<string, number>> {
  const [rounds, random, clock] = [await pollRounds(pollMs), seededRandom(4), { nowMs: NOW_MS }]
  const megabytes: number[] = []
  let walMegabytes = 0
  for (let day = 1, round = 0; day <= 3; day += 1) {
    const history = open(file, clock)
    history.setRetention(30)
    // One incident a day, which keeps half an hour at full resolution.
    const sinceMs = clock.nowMs + 5 * UNIT_MS.h
    history.incidents.save({ id: String(day), clusterId: 'c', sinceMs, untilMs: sinceMs + 10 * UNIT_MS.min })
    for (; clock.nowMs < NOW_MS + day * UNIT_MS.d; clock.nowMs += pollMs, round += 1) {
      for (const observation of rounds[round % ROUNDS] ?? []) {
        const atMs = clock.nowMs + random.integer(0, 4)
        const progress = observation.progress?.committedAtMs ? { committedAtMs: atMs - (atMs % 1_000) } : {}
        history.record({ ...observation, atMs, rttMs: random.integer(200, 1_500) / 1_000, progress })
      }
      if ((round * pollMs) % 30_000 < pollMs) history.tick()
    }
    walMegabytes = fs.statSync(`${file}-wal`).size / 1e6
    history.close()
    megabytes.push(fs.statSync(file).size / 1e6)
  }
  const [first = 0, second = 0, third = 0] = megabytes
  return {
    pollMs,
    firstDayMegabytes: first,
    furtherDayMegabytes: third - second,
    walMegabytes,
    megabytes: third + 27 * (third - second) + walMegabytes,
  }
}
