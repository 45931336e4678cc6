/** What an administrator finds on the hosts after a round. Quorate has no part in this. */
import { randomBytes } from 'node:crypto'
import type { Database } from '../../database'
import type { Site } from '../../site'
import { allow } from '../pace'
import type { Kit } from './kits/kit'

/** 4 MiB, and as much in the write-ahead log. */
const BURST_WRITES = 16

/** The process of each service but sshd on the hosts of the members and their store, by `SERVICE on HOST`. */
export function processesOf({ bed }: Site): Map<string, string | null> {
  const hosts = bed.hosts.filter(({ name }) => name !== 'console')
  return new Map(
    hosts.flatMap((host) =>
      [...host.services]
        .filter((service) => service !== 'sshd')
        .map((service) => [
          `${service} on ${host.name}`,
          host.runs(service) ? host.read(`/run/services/${service}.pid`) : null,
        ]),
    ),
  )
}

/** Returns why the primary did not take a few megabytes, or null. */
export async function burst(db: Database): Promise<string | null> {
  const [primary] = await db.claimants()
  if (primary === undefined) return 'It has no primary.'
  return db
    .inSession(primary, {}, async (query) => {
      for (let count = 0; count < BURST_WRITES; count++) await db.engine.writeBulk(query, `burst-${count}`)
      return null
    })
    .catch(String)
}

/** The keys of the primary. Of several or none, those of the member that an operator would keep: the one with most. */
export async function rightfulKeys(db: Database): Promise<Set<string>> {
  const claimants = await db.claimants()
  const members = claimants.length > 0 ? claimants : db.hosts.map(({ name }) => name)
  const copies = await Promise.all(members.map((member) => db.keysOn(member).catch(() => [])))
  return new Set(copies.sort((one, other) => other.length - one.length)[0])
}

/** Gives the members time to become equal. */
export async function digestsOf(
  db: Database,
  kit: Kit,
  members: readonly string[],
): Promise<Record<string, string | null>> {
  let digests: (string | null)[] = []
  await allow(async () => {
    digests = await Promise.all(members.map((member) => kit.digest(db, member).catch(() => null)))
    return !digests.includes(null) && new Set(digests).size === 1
  })
  return Object.fromEntries(members.map((member, at) => [member, digests[at] ?? null]))
}

export async function missingLinks(
  db: Database,
  links: readonly string[],
): Promise<{ member: string; link: string }[]> {
  const missing = db.hosts.map(async (host) =>
    (await host.run(`for link in ${links.join(' ')}; do [ -L $link ] || echo $link; done`))
      .split('\n')
      .flatMap((link) => (link === '' ? [] : { member: host.name, link })),
  )
  return (await Promise.all(missing)).flat()
}

/** Restarts the standbys, which must follow again, and then the primary, which must keep its data. */
export async function restartAll(db: Database, members: readonly string[]): Promise<string[]> {
  const [primary, second] = await db.claimants()
  if (primary === undefined || second !== undefined) return []
  const standbys = members.filter((member) => member !== primary)
  const restart = async (member: string): Promise<void> => {
    await db.bed.host(member).stop(db.engine.service)
    await db.bed.host(member).start(db.engine.service)
  }
  const write = (key: string): Promise<string | false> =>
    db
      .inSession(primary, {}, (query) => db.engine.write(query, key))
      .then(
        () => key,
        () => false,
      )
  const gets = (member: string, key: string): Promise<boolean> =>
    allow(() =>
      db.keysOn(member).then(
        (keys) => keys.includes(key),
        () => false,
      ),
    )

  await Promise.all(standbys.map(restart))
  const key = await allow(() => write(randomBytes(8).toString('hex')))
  if (key === false) return [`${primary} takes no write after its standbys have restarted.`]
  const follows = await Promise.all(standbys.map((member) => gets(member, key)))
  const failures = [
    ...standbys
      .filter((_, at) => !follows[at])
      .map((member) => `${member} does not follow ${primary} after a restart.`),
    ...(await db.claimants()).filter((member) => member !== primary).map((member) => `${member} has started writable.`),
  ]
  await restart(primary)
  return [...failures, ...((await gets(primary, key)) ? [] : [`${primary} does not come back with its data.`])]
}
