import { describe, test } from 'vitest'
import { canRun, deploy } from '../../bed'
import { canRunDocker, sentinelStack } from '../../bed/docker'
import { MEMBERS } from '../../bed/engine'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { DATA } from '../../bed/host'
import { pagesOf } from '../../bed/pages'
import { LONG, Story } from '../compose/story'
import { change, killAtEachStep, obstacles, onEach, planOf, restartEach } from './dynamic'
import { apply, everywhere, LAYOUT } from './settings'

const { sentinel } = REPAIRABLE
const FILE = 'redis-server.conf'

describe.concurrent('set on Redis', LONG, () => {
  test.runIf(canRun(sentinel))(
    'changes one line, refuses harm, and outlasts kills and restarts',
    async ({ expect }) => {
      await using site = await deploy(sentinel, { ...LAYOUT, settings: () => ['hz 11', 'HZ 12', 'appendonly no'] })
      const [{ bed, db, quorate }, beganMs] = [site, performance.now()]
      const [n1, n2] = [bed.host('n1'), bed.host('n2')]
      const writer = await site.startWriter()
      await n2.run(
        `echo 'hz 13' >more.conf; printf 'include ${DATA}/more.conf\\nslowlog-max-len 7\\n' >>${FILE}; chmod 640 ${FILE}`,
      )
      await db.query('n2', 'config set latency-monitor-threshold 99')
      for (const [text, reason] of Object.entries({
        'maxmemory=1mb': /evict keys/,
        'maxmemory=900000gb': /memory-fits/,
        'maxmemory=lots': /must be a number/,
        'maxclients=5': /turn clients away/,
        'timeout=1': /cut off/,
        'hz=9999': /from 1 to 500/,
        'appendfsync=no': /lose more/,
        'min-replicas-to-write=3': /would reject writes/,
        'maxmemory-policy=noeviction requirepass x': /must be/,
      }))
        expect.soft(await obstacles(site, text), text).toMatch(reason)

      const before = n2.read(FILE)
      await change(site, 'maxmemory=200mb', 'maxmemory-policy=allkeys-lru', 'hz=20', 'appendonly=yes')
      const added = 'maxmemory 209715200\nmaxmemory-policy allkeys-lru\n'
      expect(n2.read(FILE)).toBe(before.replace('appendonly no', 'appendonly yes') + added)
      expect(await n2.run(`cat more.conf; stat -c %a ${FILE}`)).toMatch(/^hz 20\n640/)
      expect(n1.read(FILE)).toContain('hz 11\nhz 20\n')

      expect(pagesOf(bed, beganMs)).toEqual([])
      const state = async () => [
        await onEach(site, 'config get timeout'),
        MEMBERS.map((each) => bed.host(each).read(FILE)),
      ]
      await killAtEachStep(site, 'timeout=300', state)
      expect(await onEach(site, 'config get timeout')).toEqual(everywhere('timeout\n300'))
      expect(await writer.finish()).toMatchObject({ lost: 0 })

      // The sentinels rewrite the files with the new value, which the rollback must take out again.
      const plan = await planOf(site, 'maxclients=500')
      quorate.atStep({ phase: 'after', stepId: plan.steps[0]?.id ?? '' }, async () => {
        await db.inSession('n1', { port: 26379 }, (query) => query('sentinel failover shop'))
        await db.until('n1', 'role', /^slave/)
      })
      const { state: end } = await apply(site, plan)
      const saved = MEMBERS.map((each) => bed.host(each).read(FILE).includes('maxclients 500'))
      expect(saved, end).toEqual(MEMBERS.map(() => end === 'done'))
      expect((await onEach(site, 'config get maxclients')).map((each) => each.endsWith('\n500'))).toEqual(saved)

      await restartEach(site, 'config get maxmemory', /209715200/)
      expect(await onEach(site, 'config get hz')).toEqual(everywhere('hz\n20'))
    },
  )

  test.runIf(canRunDocker())('in Compose, it edits a file in a volume, or names the edit', async (context) => {
    const stack = sentinelStack()
    const input = (name: string, value: string) => ({ settings: [{ name, value }] })
    const story = await Story.begin(context, 'redis-set', 'linux', stack)
    const { project } = story
    context.expect(await story.obstacles('set', input('maxmemory', '200mb'))).toMatch(/no configuration file/)
    for (const name of stack.members) {
      await project.compose(`exec -T ${name} sh -c 'echo hz 11 >/data/redis.conf'`)
      const service = project.service(name)
      service.command = ['redis-server', '/data/redis.conf', '--timeout', '600', ...(service.command ?? []).slice(1)]
    }
    await story.recreateAll()
    const writer = await project.startWriter()
    context.expect(await story.obstacles('set', input('timeout', '300'))).toMatch(/An argument/)
    await story.perform('set', input('maxmemory', '200mb'))
    await story.expectAllWrites(writer)
    await story.recreateAll()
    for (const name of stack.members) await project.until(name, 'config get maxmemory', /209715200/)
  })
})
