/** A sharded cluster of real processes with keys in it, as the command line sees it. */
import { expect, onTestFinished } from 'vitest'
import { utf8Encode } from '#core/base'
import { slotOf, slotsIn } from '#core/observation/slots'
import { createClient, operateOnce, type Client } from '#managed/runtime/client'
import { credentialsIn } from '../../integration/support/agent-process'
import { runHere } from '../../integration/support/command-here'
import type { Ended } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'

export const TIMEOUT_MS = 90_000
const VALUE_BYTES = 4_000

export interface Shards {
  readonly tableVersion: number
  readonly groups: readonly {
    readonly id: number
    readonly members: readonly string[]
    readonly leaderId: string | null
    readonly slots: readonly string[]
  }[]
  readonly moves: readonly {
    readonly from: number
    readonly to: number
    readonly state: string
    readonly copiedBytes: number | null
  }[]
}
interface Status {
  readonly credentialsFile: string
  readonly nodes: readonly {
    readonly id: string
    readonly member: string
    readonly address: string
    readonly port: number
    readonly pid: number | null
    readonly restarts: number
  }[]
}

export const keysOf = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `user/${at}`)
const valueOf = (key: string): Uint8Array => utf8Encode(key.padEnd(VALUE_BYTES, '.'))
export const ownerIn = ({ groups }: Shards, key: string): number | undefined =>
  groups.find(({ slots }) => slotsIn(slots.join()).includes(slotOf(key)))?.id

export class Shop {
  readonly data: string
  private readonly run: (...argv: readonly string[]) => Promise<Ended>

  constructor(data: string, run: Shop['run'] = runHere) {
    this.data = data
    this.run = run
  }

  cluster(...argv: readonly string[]): Promise<Ended> {
    return this.run('cluster', ...argv, '--data', this.data)
  }

  /** Returns what the command printed. */
  async must(...argv: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.cluster(...argv)
    expect(code, `${argv.join(' ')}: ${stdout}${stderr}`).toBe(0)
    return stdout
  }

  async shards(): Promise<Shards> {
    return JSON.parse(await this.must('shards', 'shop', '--json')) as Shards
  }

  async status(): Promise<Status> {
    return (JSON.parse(await this.must('status', 'shop', '--json')) as { clusters: [Status] }).clusters[0]
  }

  /** Runs `quorate data`, and returns its exit code and its JSON. */
  async ask(...argv: readonly string[]): Promise<Record<string, unknown>> {
    const { code, stdout } = await this.run('data', ...argv, '--json', '--data', this.data)
    return { code, ...(JSON.parse(stdout) as object) }
  }

  async client(): Promise<Client> {
    const { credentialsFile, nodes } = await this.status()
    const client = createClient({
      credentials: credentialsIn(credentialsFile),
      members: nodes.map(({ id, address, port }) => ({ nodeId: id, host: address, port })),
      protocol: 'raft',
      isSharded: true,
    })
    onTestFinished(() => {
      client.close()
    })
    return client
  }

  async fill(keys: readonly string[]): Promise<void> {
    const client = await this.client()
    const left = [...keys]
    await Promise.all(
      Array.from({ length: 16 }, async () => {
        for (let key = left.pop(); key !== undefined; key = left.pop()) {
          expect(
            await operateOnce(
              client.cluster,
              { kind: 'put', key, value: valueOf(key) },
              client.cluster.nowMs() + TIMEOUT_MS,
            ),
          ).toMatchObject({ kind: 'answered' })
        }
      }),
    )
    client.close()
  }

  /** Returns the keys that do not hold their value. */
  async lacks(keys: readonly string[]): Promise<readonly string[]> {
    const client = await this.client()
    const lacking: string[] = []
    for (const key of keys) {
      const held = await client.get(key, TIMEOUT_MS)
      if (!held.ok || held.value === null || Buffer.compare(held.value, valueOf(key)) !== 0) lacking.push(key)
    }
    client.close()
    return lacking
  }

  /** Makes moves slow enough to be hit in the middle. */
  async narrowLinks(): Promise<void> {
    const ids = (await this.status()).nodes.map(({ id }) => id)
    for (const [at, from] of ids.entries())
      for (const to of ids.slice(at + 1))
        await this.must('fault', 'slow', from, to, '--bandwidth', '200k', '--latency', '0')
  }

  /** Returns the groups once a move has copied something. */
  untilMoving(): Promise<Shards> {
    return until('a move to be under way', TIMEOUT_MS, async () => {
      const shards = await this.shards()
      return shards.moves.some(({ state, copiedBytes }) => state === 'moving' && Number(copiedBytes) > 0) && shards
    })
  }
}
