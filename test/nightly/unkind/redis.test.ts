/** One `cluster setup` on Redis with Sentinel: only TLS, a limited administrator, an unusual log and no systemd. */
import { expect, test } from 'vitest'
import { canRun, CLUSTER, DATA, deploy, MEMBERS, PATIENCE_MS, type Site } from '../../bed'
import { SENTINEL_PORT, UNKIND_REDIS, unkindSentinel } from '../../bed/engines/sentinel'
import { until } from '../../integration/support/until'
import { EVERYTHING, LONG, startConsole, untilHealthy } from '../setup/support'

const engine = unkindSentinel()
const commandsOf = (name: string): string[] => [
  '--stop',
  `/run/service stop ${name}`,
  '--start',
  `/run/service start ${name}`,
]

async function openItems({ quorate }: Site): Promise<Record<string, string>> {
  const items = await quorate.call('setup.checklist', { clusterId: await quorate.clusterId() })
  return Object.fromEntries(
    items.flatMap(({ id, state, text }) => (state === 'done' ? [] : [[id, `${state}: ${text.en}`]])),
  )
}

test.skipIf(!canRun(engine))('an unkind Redis with Sentinel', LONG, async () => {
  await using site = await deploy(engine, { consoles: 0 })
  await startConsole(site, 'root')
  const { bed, db, quorate } = site
  const service = (member: string, ...flags: string[]) =>
    quorate.cli('cluster', 'service', CLUSTER, db.endpoint(member), ...flags)

  const { json, stdout, stderr } = await quorate.cli(
    ...['cluster', 'setup', engine.address(db), CLUSTER, ...EVERYTHING],
    ...['--ca', UNKIND_REDIS.certificate, '--server-name', 'localhost'],
    ...['--admin-user', UNKIND_REDIS.administrator, '--admin-password-file', site.passwordFile],
  )
  expect(json['problems'], stdout + stderr).toMatchObject([{ code: 'no-commands' }])
  await untilHealthy(site)
  expect(await openItems(site)).toEqual({ commands: expect.stringMatching(/^missing/) })

  // Nothing on these hosts tells how a server is stopped and started.
  for (const member of MEMBERS) {
    await quorate.succeed('cluster', 'service', CLUSTER, db.endpoint(member), ...commandsOf('redis-server'))
    await quorate.succeed(
      'cluster',
      'service',
      CLUSTER,
      db.endpoint(member, SENTINEL_PORT),
      ...commandsOf('redis-sentinel'),
    )
  }
  expect(await openItems(site)).toEqual({})

  expect((await service('n2', '--bin-dir', '/usr/bin')).json).toMatchObject({
    services: [{ unused: [{ field: 'binDir' }] }],
  })
  await service('n2', '--config-file', '/etc/redis/redis.conf')
  await bed.host('n3').run(`mv ${UNKIND_REDIS.log} moved`)
  expect(await openItems(site)).toEqual({
    logs: expect.stringMatching(`^partial.*${UNKIND_REDIS.log}`),
    commands: expect.stringMatching(`^partial.*/etc/redis/redis.conf.*${DATA}/redis-server.conf`),
  })
  await service('n2', '--config-file', `${DATA}/redis-server.conf`)
  await bed.host('n3').run(`mv moved ${UNKIND_REDIS.log}`)

  const fromMs = Date.now()
  await bed.host('n1').kill('redis-server')
  let seen: unknown[] = []
  const isJudged = async (): Promise<boolean> => {
    const incidents = await quorate.call('incidents.list', { clusterId: null, fromMs, toMs: null, limit: 9 })
    seen = incidents.map(({ judgement: { cause, nextStep } }) => [
      cause?.kind,
      nextStep?.action.kind === 'operation' && nextStep.action.verb,
    ])
    return seen.join() === 'killed,rejoin'
  }
  await until('one incident, caused by the kill', PATIENCE_MS, isJudged, () => seen.join())

  const writer = await site.startWriter()
  await quorate.perform('rejoin', db.endpoint('n1'))
  await untilHealthy(site)
  expect(await writer.finish()).toMatchObject({ lost: 0 })
})
