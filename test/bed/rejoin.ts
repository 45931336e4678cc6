/** For any engine: a failover that loses writes, one plan, and the verdict of a writer. */
import { expect } from 'vitest'
import type { Run } from '../integration/engines/support/operations'
import type { Writer } from '../integration/engines/support/operations-writer'
import { until } from '../integration/support/until'
import { PATIENCE_MS } from './database'
import { MEMBERS } from './engine'
import { DATA, type Host } from './host'
import type { Layout, Site } from './site'

export const REPAIR_LAYOUT: Layout = { sshUser: 'sudoer', hasRoute: false }

export interface Loss {
  readonly writer: Writer
  readonly primary: string
  /** The acknowledged keys that the new primary lacks. */
  readonly lost: readonly string[]
}

/** n1 takes writes that reach nobody, and is killed. `failOver` is omitted where the engine does that itself. */
export async function loseWrites(site: Site, failOver?: () => Promise<unknown>): Promise<Loss> {
  const { bed, db } = site
  const writer = await site.startWriter()
  // A reset also discards what the kernel would send later.
  const heal = await bed.reject(['n2', 'n3'], 'n1', { port: db.engine.port })
  const count = writer.writes.length + 25
  await until('writes that only n1 has', PATIENCE_MS, () => writer.writes.length >= count)
  await bed.host('n1').kill(db.engine.service)
  // The server of Patroni is not among its descendants.
  await bed.host('n1').kill('postgres')
  await failOver?.()
  const primary = await db.primary()
  await heal()
  await writer.untilWriting()
  const held = new Set(await db.keysOn(primary))
  const lost = writer.writes.flatMap(({ key, member }) => (member === 'n1' && !held.has(key) ? key : []))
  expect(lost.length).toBeGreaterThan(0)
  return { writer, primary, lost }
}

/** Shrinks the data volume to what it holds, and `freeKb` more. */
export const leaveFree = (host: Host, freeKb: number): Promise<string> =>
  host.run(`mount -o remount,size=$(($(df -k --output=used . | tail -1) + ${freeKb}))k ${DATA}`)

/** Plans once, and applies. A failure shows every host's log. */
export async function performOnce({ quorate, bed }: Site, ...argv: readonly string[]): Promise<Run> {
  const planned = await quorate.plan(...argv)
  const unmet = planned.plan?.conditions.flatMap(({ reason }) => reason ?? [])
  expect(planned.code, `${argv.join(' ')}: ${JSON.stringify(unmet ?? planned.json)}`).toBe(0)
  const { code, run, json } = await quorate.cli('apply', planned.plan?.id ?? '', '--yes')
  expect(code, `${planned.plan?.summary}\n${JSON.stringify(run?.failure ?? json)}\n${bed.logs()}`).toBe(0)
  return run as Run
}

/** Fault tolerance is back, no further write is lost, and all members hold the same keys. */
export async function expectWhole({ db, quorate }: Site, { writer, lost }: Omit<Loss, 'primary'>): Promise<void> {
  await until(
    'a healthy cluster',
    PATIENCE_MS,
    async () =>
      (await quorate.call('clusters.status', {})).clusters.every(({ summary }) => summary.state === 'quorate'),
    async () => (await quorate.cli('status')).stdout,
  )
  expect(await writer.finish()).toMatchObject({ lost: lost.length })
  await until('equal data', PATIENCE_MS, async () => {
    const contents = await Promise.all(MEMBERS.map(async (member) => (await db.keysOn(member)).sort().join()))
    return new Set(contents).size === 1
  })
}

/** The files on n1 are private, and hold every lost key. `read` prints them as text, in their folder. */
export async function expectSaved(
  { bed }: Site,
  { lost }: Loss,
  path: string | undefined,
  read: string,
): Promise<void> {
  expect(await bed.host('n1').run(`find ${path} -perm /077`)).toBe('')
  const content = await bed.host('n1').run(`cd ${path}; ${read}`)
  expect(lost.filter((key) => !content.includes(key))).toEqual([])
}
