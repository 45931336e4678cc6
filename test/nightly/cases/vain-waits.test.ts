/** What a waiting step shows, and how it ends if it waits in vain. */
import { describe, test } from 'vitest'
import { canRun, deploy, type Site } from '../../bed'
import { patroni } from '../../bed/engines/patroni'
import { FOLDERS } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { DATA } from '../../bed/host'
import { expectWhole, loseWrites, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { apply, deployWithSpare, install } from '../changes/add-support'

/** Far below the timeouts of the steps. */
const PROMPT_MS = 45_000

/** Collects what the runs show of their members. */
async function watchActivity({ quorate }: Site, until: Promise<unknown>): Promise<string> {
  const seen = new Set<string>()
  const timer = setInterval(async () => {
    const [run] = await quorate.call('operations.list', {}).catch(() => [])
    seen.add(JSON.stringify(run?.activity))
  }, 250)
  await until.finally(() => clearInterval(timer))
  return [...seen].join('\n')
}

describe.concurrent('a waiting step', { timeout: 300_000 }, () => {
  test.skipIf(!canRun(REPAIRABLE.sentinel))('ends when its server exits, and so does its undo', async ({ expect }) => {
    await using site = await deploy(REPAIRABLE.sentinel, { sshUser: 'sudoer', hasRoute: false })
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    const plan = await quorate.readyPlan('restart', db.endpoint('n3'))
    const stepId = plan.steps.find(({ id }) => id.endsWith('start'))?.id ?? ''
    quorate.atStep({ phase: 'before', stepId }, () => bed.host('n3').run('echo "maxmemroy 1" >>redis-server.conf'))
    const beganMs = performance.now()
    const { run } = await quorate.apply(plan)
    expect(run?.failure?.message).toMatch(/no longer running.*Bad directive/)
    expect(performance.now() - beganMs).toBeLessThan(PROMPT_MS)
    expect(await writer.finish('n1')).toMatchObject({ lost: 0 })
  })

  test.skipIf(!canRun(patroni))('shows that Patroni rewinds its member', async ({ expect }) => {
    await using site = await deploy({ ...patroni, serviceOptions: FOLDERS }, REPAIR_LAYOUT)
    const [host, loss] = [site.bed.host('n1'), await loseWrites(site)]
    host.write('pg_rewind', `#!/bin/sh\nsleep 4; exec ${FOLDERS.binDir}/pg_rewind "$@"\n`)
    await host.run(
      `chmod 755 pg_rewind; sed -i 's|"bin_dir"|"bin_name":{"pg_rewind":"${DATA}/pg_rewind"},&|' patroni.yml`,
    )
    expect(await watchActivity(site, performOnce(site, 'rejoin', 'n1'))).toContain('"program":"pg_rewind"')
    await expectWhole(site, loss)
  })

  test.skipIf(!canRun(patroni))(
    'shows Patroni’s state, and ends when every copy fails',
    async ({ expect, annotate }) => {
      const file = `${DATA}/patroni.yml`
      const serviceOptions = { configFile: file, logFiles: ['/run/services/patroni.log'] }
      await using site = await deployWithSpare({ ...patroni, serviceOptions })
      const n4 = site.bed.host('n4')
      await install(site, 'postgres', file)
      n4.write(file, n4.read(file).replace('{"checkpoint":"fast"}', '{"checkpoint":"never"}'))
      const { ended } = await apply(site)
      const beganMs = performance.now()
      const shown = await watchActivity(site, ended)
      await annotate(`${Math.round(performance.now() - beganMs)} ms\n${shown}`)
      expect((await ended).run).toMatchObject({
        state: 'rolled-back',
        failure: { message: expect.stringMatching(/every attempt.*never/) },
      })
      expect(shown).toContain('creating replica')
    },
  )
})
