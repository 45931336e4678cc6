/** `quorate probe` on other hosts, where the command is its own console. Part of `npm run nightly -- probes`. */
import { expect, it } from 'vitest'
import { connectToConsole } from '#console/command-socket'
import { value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { probed } from '../support/probe'
import { quorate } from '../support/quorate'
import { mayHaveHosts, startHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

const PATIENCE_MS = 90_000

it.runIf(process.env['PROBE_SECONDS'] !== undefined && mayHaveHosts())(
  'faults need --yes, and are undone although the command is killed',
  async () => {
    const data = temporaryFolder()
    const { config } = startHosts(3, 0)
    const command = (...argv: string[]) => quorate([...argv, '--data', data])
    expect(
      await command('cluster', 'up', 'west', '--hosts', 'host1,host2,host3', '--ssh-config', config).ended,
    ).toMatchObject({ code: 0 })
    expect(probed(await command('probe', 'west', '--json').ended)).toMatchObject({
      code: 6,
      error: { code: 'needs-yes' },
    })

    const { child, ended } = command('probe', 'west', '--yes', '--faults', 'kill', '--seconds', '600')
    const client = await until(
      'the console of the command',
      PATIENCE_MS,
      async () => (await connectToConsole(data)) ?? false,
    )
    const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
    client.open('probe.watch', { clusterId }, (run) => {
      if (run?.faults.at(-1)?.untilMs === null) child.kill('SIGKILL')
    })
    await ended
    client.close()
    // Observing starts no member.
    await until('all members to answer', PATIENCE_MS, async () => (await command('observe', 'west').ended).code === 0)
    const left = await command('data', 'scan').ended
    expect(left.code).toBe(0)
    expect(left.stdout).not.toContain('quorate-probe')

    for (const faults of [['--yes'], ['--faults', 'none']]) {
      expect(
        probed(await command('probe', 'west', '--seconds', '4', '--rate', '100', '--json', ...faults).ended),
      ).toMatchObject({ code: 0, keys: { left: 0 } })
    }
  },
)
