import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runHere } from './support/command-here'
import { startConsole, value } from './support/console'
import { EtcdTestCluster, etcdInstalled } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'

async function started(members: 1 | 3): Promise<EtcdTestCluster> {
  const etcd = await EtcdTestCluster.start({ members, isCalm: true })
  onTestFinished(() => etcd.close())
  return etcd
}

describe.skipIf(!etcdInstalled())('settings of attached clusters', () => {
  test('a canary confirms writes and a dependency lowers the margin, also after a restart; detaching ends both', async () => {
    const [shop, store, data] = [await started(3), await started(1), temporaryFolder()]
    const first = await startConsole(data)
    const run = (...argv: string[]) => runHere(...argv, '--data', data)
    const summary = async () =>
      (
        JSON.parse((await run('observe', 'shop', '--json')).stdout) as {
          summary: { sentence: string; quorumMargin: { canLose: number } }
        }
      ).summary
    for (const [name, { endpoints }] of [
      ['shop', shop],
      ['store', store],
    ] as const)
      expect((await run('cluster', 'attach', `etcd://${endpoints[0]}`, name)).code).toBe(0)
    await expect.poll(summary).toMatchObject({ writes: 'accepted', quorumMargin: { canLose: 1 } })
    expect([(await run('cluster', 'canary', 'shop')).stdout, shop.ctl(['get', '', '--prefix']).stdout]).toEqual([
      'The canary of shop is off.\n',
      '',
    ])

    const passwordFile = path.join(temporaryFolder(), 'password')
    writeFileSync(passwordFile, 'sesame\n')
    const wrong = [
      ['canary', 'shop', 'maybe'],
      ['canary', 'shop', 'on', '--password-file', '/none'],
      ['depends', 'shop', '--on', 'shop'],
      ['depends', 'shop', '--on', 'nobody'],
      ['add-address', 'shop', 'x'],
    ]
    expect(await Promise.all(wrong.map(async (argv) => (await run('cluster', ...argv)).code))).toEqual([2, 2, 2, 6, 2])
    expect(
      (await run('cluster', 'canary', 'shop', 'on', '--user', 'canary', '--password-file', passwordFile)).stdout,
    ).toContain("The canary's last write was confirmed")
    expect(readFileSync(path.join(data, 'canaries.json'), 'utf8')).not.toContain('sesame')
    expect((await run('cluster', 'canary', 'shop', 'on')).code).toBe(0)
    expect((await run('cluster', 'depends', 'shop', '--on', 'store')).stdout).toBe('shop depends on store.\n')
    expect((await run('cluster', 'depends', 'store', '--on', 'shop')).code).toBe(2)

    await first.service.stop()
    const { client } = await startConsole(data)
    await expect
      .poll(summary)
      .toMatchObject({
        quorumMargin: { canLose: 0 },
        dependsOn: { name: 'store' },
        sentence: expect.stringMatching(/Losing one member of store.* confirmed .* ago and took \d+ m?s\.$/) as string,
      })
    const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
    const rules = value(await client.call('health.rules', { clusterId })).map(({ code }) => code)
    expect(['canary-refused', 'saga-stuck', 'host-disk'].map((code) => rules.includes(code))).toEqual([
      true,
      false,
      false,
    ])

    expect((await run('cluster', 'detach', 'store')).stdout).toContain('shop no longer depends on this cluster')
    await expect.poll(summary).toMatchObject({ quorumMargin: { canLose: 1 } })
    expect((await run('cluster', 'detach', 'shop')).code).toBe(0)
    expect(readFileSync(path.join(data, 'canaries.json'), 'utf8')).not.toContain(clusterId)
  })
})
