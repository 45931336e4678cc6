import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { createCluster, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { run } from './support/quorate'
import { until } from './support/until'

test('a member dies in its silence, is told when that ends, and can be read about without a console', async () => {
  const [folder, paged] = [temporaryFolder(), path.join(temporaryFolder(), 'paged')]
  const json = async <Document>(...argv: string[]): Promise<Document> =>
    JSON.parse((await run(...argv, '--json', '--data', folder)).stdout) as Document
  const wasPaged = (): boolean => existsSync(paged) && readFileSync(paged, 'utf8').includes('"alertname":"node-failed"')
  const { client, service } = await startConsole(folder)
  const { id: clusterId } = await createCluster(client, 1, 'orders')

  const command = ['tee', '-a', paged]
  expect(await client.call('receivers.add', { clusterId, target: { kind: 'command', command } })).toMatchObject({
    error: { code: 'needs-consent' },
  })
  expect(await run('alerts', 'receivers', 'add', '--data', folder, '--', ...command)).toMatchObject({ code: 0 })
  const { silence } = await json<{ silence: { id: string } }>(
    'alerts',
    'silence',
    '--for',
    '2h',
    '--reason',
    'new disk',
    '--cluster',
    'orders',
    '--member',
    'n1',
  )
  value(await client.call('sandbox.node', { clusterId, nodeId: 'n1', action: 'kill' }))
  const fired = await until('the alert', 30_000, async () =>
    value(await client.call('health.list', { clusterId, resolvedSinceMs: null, limit: 10 })).find(
      ({ code, phase }) => code === 'node-failed' && phase === 'firing',
    ),
  )
  expect([fired.silencedUntilMs, wasPaged()]).toEqual([expect.any(Number), false])
  await json('alerts', 'unsilence', silence.id)
  await until('the command to get it', 30_000, wasPaged)
  await service.stop()
  const stoppedAtMs = Date.now()

  const [{ alerts }, listed] = await Promise.all([
    json<{ alerts: object[] }>('alerts', 'orders', '--since', '1h30m'),
    json<{ incidents: object[] }>('incidents'),
  ])
  expect(alerts).toContainEqual(
    expect.objectContaining({ id: fired.id, cluster: 'orders', phase: 'firing', silencedUntilMs: null }),
  )
  expect(listed).toMatchObject({ version: 1, isLive: false })
  expect(listed.incidents).toContainEqual(
    expect.objectContaining({ clusterId, untilMs: null, what: expect.stringContaining('killed') as unknown }),
  )
  // Reading has left no trace.
  const { events } = await json<{ events: { atMs: number; sentence: string }[] }>('events')
  expect(events[0]?.atMs).toBeLessThanOrEqual(stoppedAtMs)
  expect(events.map(({ sentence }) => sentence)).toContainEqual(expect.stringMatching(/^No longer silenced: n1/))
  expect(
    (await run('alerts', 'silence', '--for', '1h', '--reason', 'typo', '--member', 'n1,nope', '--data', folder)).stderr,
  ).toContain('No member called nope is known')
})

test('a command tells of damaged files, and so does the next console', async () => {
  const folder = temporaryFolder()
  await (await startConsole(folder)).service.stop()
  for (const name of ['receivers.json', 'history.db']) writeFileSync(path.join(folder, name), '{'.repeat(200))
  expect((await run('alerts', 'receivers', '--json', '--data', folder)).stderr).toMatch(
    /alert receivers could not be read.*history could not be read/s,
  )
  const { client } = await startConsole(folder)
  expect(value(await client.call('system.status', {})).notices.map(({ id }) => id)).toEqual([
    'notice.receivers-set-aside',
    'notice.history.set-aside-corrupt',
  ])
})

test('a list makes no folder of a mistyped name', async () => {
  const typo = path.join(temporaryFolder(), 'typo')
  const { code, stderr } = await run('incidents', '--data', typo)
  expect([code, stderr, existsSync(typo)]).toEqual([0, expect.stringContaining('No data directory'), false])
})

test('bash completes commands, options and choices', async () => {
  const { stdout } = await run('completion', 'bash')
  const complete = (line: string): string =>
    execFileSync('bash', {
      input: `${stdout}\ncompopt() { :; }; COMP_WORDS=(quorate ${line}); COMP_CWORD=${line.split(' ').length}; _quorate; echo "\${COMPREPLY[*]}"`,
      encoding: 'utf8',
    }).trim()
  expect(['inc', 'alerts --data receivers silence --r', 'completion z', "alerts --data ''"].map(complete)).toEqual([
    'incidents',
    '--reason --rule',
    'zsh',
    '',
  ])
  expect(['plan db set loop', 'plan db set --verb'].map(complete)).toEqual(['loop_wait=', '--verbose'])
})

test('receivers are added, changed, disabled and exported without a console', async () => {
  const folder = temporaryFolder()
  const urlFile = path.join(temporaryFolder(), 'chat.url')
  writeFileSync(urlFile, 'https://chat.test/s3cret\n')
  const succeeds = async (...argv: string[]): Promise<string> => {
    const result = await run(...argv, '--data', folder)
    expect(result).toMatchObject({ code: 0, stdout: expect.not.stringContaining('s3cret') as unknown })
    return result.stdout
  }
  await succeeds('alerts', 'receivers', 'add', '--kind', 'slack', '--name', 'chat', '--url-file', urlFile)
  await succeeds('receiver', 'add', 'beat', 'kind=heartbeat', 'url=https://beat.test/s3cret', 'enabled=false')
  await succeeds(
    'receiver',
    'add',
    'mail',
    'kind=email',
    'url=smtp://mail.test',
    'from=q@a.test',
    'to=a@a.test,b@a.test',
  )
  await succeeds('receiver', 'set', 'beat', 'every=30s')
  await succeeds('receiver', 'set', 'chat', 'severity=critical')
  await succeeds('receiver', 'disable', 'chat')
  expect(await succeeds('alerts', 'receivers')).toMatch(/chat .* critical .* disabled/)
  expect(parse(await succeeds('config', 'export'))).toEqual({
    receivers: [
      { name: 'chat', kind: 'slack', urlFile, severity: 'critical', enabled: false },
      { name: 'mail', kind: 'email', urlFile: 'mail.url', from: 'q@a.test', to: ['a@a.test', 'b@a.test'] },
    ],
    heartbeat: { urlFile: 'heartbeat.url', every: '30s', enabled: false },
  })
})
