/** The console runs beside a member, on a host without an SSH server. */
import { expect, it } from 'vitest'
import { canRun, CLUSTER, deploy, PATIENCE_MS, redis } from '../../bed'
import { BedConsole } from '../../bed/console'

it.runIf(canRun(redis))('a member on this machine has logs and host commands', async () => {
  await using site = await deploy(redis, { consoles: 0 })
  const quorate = new BedConsole(site.bed, 'n3', {})
  await quorate.host.stop('sshd')
  await quorate.start()
  const password = ['--password-file', site.passwordFile]
  const member = `127.0.0.1:${redis.port}`
  await quorate.cli('cluster', 'attach', `redis://${member}`, CLUSTER, '--user', 'quorate', ...password)
  const detected = await quorate.cli('cluster', 'service', CLUSTER, member, '--detect', '--yes')
  expect(detected.json).toMatchObject({ saved: true, services: [{ host: 'local://' }] })
  const logs = await quorate.cli('logs', CLUSTER)
  expect.soft(logs.stdout).toContain('Ready to accept connections')

  const commands = ['stop', 'start'].flatMap((verb) => [`--${verb}`, `/run/service ${verb} ${redis.service}`])
  await quorate.cli('cluster', 'service', CLUSTER, member, '--host', 'local://', ...commands)
  await quorate.cli('cluster', 'operator', CLUSTER, '--user', 'quorate-operator', ...password)
  await quorate.cli('cluster', 'mode', CLUSTER, 'operate')
  await quorate.perform('restart', member)
  await expect
    .poll(() => quorate.host.log(redis.service).match(/Ready to accept connections/g), { timeout: PATIENCE_MS })
    .toHaveLength(2)
})
