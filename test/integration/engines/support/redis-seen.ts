/** What the console has seen of a member of Redis, by the member's address. */
import { isDeepStrictEqual } from 'node:util'
import { value } from '../../support/console'
import type { RedisServers } from './redis-servers'
import type { Seen, Watched } from './watched'

export const idAt = ({ moment }: Seen, name: string) => moment.expected.find((member) => member.name === name)?.id
export const saidAt = ({ moment }: Seen, name: string) => moment.observations.find((said) => said.name === name)
export const groupAt = (seen: Seen, name: string) => saidAt(seen, name)?.groups[0]
export const codesIn = ({ derivation }: Seen): string[] => derivation.issues.map(({ code }) => code)

/** Waits until the console shows the position that redis-cli has just shown. */
export const offsetsAgree = (watched: Watched, redis: RedisServers, name: string) =>
  watched.untilSeen(`the offset of ${name}`, async (seen) => {
    const [, lineage, offset = ''] =
      /master_replid:(\w+)[^]*master_repl_offset:(\d+)/.exec(await redis.cli(name, 'info', 'replication')) ?? []
    return isDeepStrictEqual(groupAt(seen, name)?.log.applied, { unit: 'bytes', lineage, value: BigInt(offset) })
  })

/** What the list of clusters says runs there. */
export const labelOf = async ({ client }: Watched) => value(await client.call('clusters.list', {}))[0]?.engine
