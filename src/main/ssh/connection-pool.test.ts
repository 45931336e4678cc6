import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'
import { value } from '#test/integration/support/console'
import { fail, ok } from '#core/base'
import { SSH_LIMITS } from './limits'
import { SshConnectionPool } from './connection-pool'
import { NON_INTERACTIVE } from './open'

/** A cable to a port that can be pulled: both ends believe that the connection lasts. */
async function cableTo(port: number): Promise<{ readonly port: number; readonly pull: () => void }> {
  const ends = new Set<Socket>()
  const cable = createServer((near) => {
    const far = connect(port, '127.0.0.1')
    for (const end of [near, far]) ends.add(end.on('error', () => undefined))
    near.pipe(far).pipe(near)
  })
  onTestFinished(() => {
    cable.close()
    for (const end of ends) end.destroy()
  })
  await new Promise<void>((resolve) => void cable.listen(0, '127.0.0.1', resolve))
  return {
    port: (cable.address() as AddressInfo).port,
    pull: () => {
      for (const end of ends) end.unpipe().pause()
    },
  }
}

it('after sleep a connection that still answers goes on, and a dead one is made again', async () => {
  const { settings } = await startTestServer()
  const cable = await cableTo(settings.port)
  const { network } = openTestNetwork({ ...settings, port: cable.port, strictHostKeyChecking: 'no' })
  const connection = value(await network.connect('db1'))
  await network.check()
  expect(value(await network.connect('db1'))).toBe(connection)

  cable.pull()
  const ended = new Promise((resolve) => connection.onClose(resolve))
  await network.check()
  expect(await ended).toMatchObject({
    code: 'connection-lost',
    message: 'db1 is no longer responding on this connection.',
  })
  expect(value(await network.connect('db1'))).not.toBe(connection)
})

it('hosts that are wanted at once are looked up in turn', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const resolve = vi.fn(async () => fail('bad-name', 'No such host.'))
  const network = new SshConnectionPool({ config: null, questions: NON_INTERACTIVE, resolve })
  for (const name of ['db1', 'db2', 'db3']) void network.connect(name)
  await vi.advanceTimersByTimeAsync(SSH_LIMITS.turnEveryMs)
  expect(resolve.mock.calls).toEqual([['db1'], ['db2']])
})

it('a name with another HostKeyAlias does not get the open connection to the same address', async () => {
  const { settings } = await startTestServer()
  const network = new SshConnectionPool({
    config: null,
    questions: NON_INTERACTIVE,
    resolve: async (name) => ok(name === 'db1' ? settings : { ...settings, name, hostKeyAlias: name }),
  })
  onTestFinished(() => network.close())
  value(await network.connect('db1'))
  expect(await network.connect('db2')).toMatchObject({ error: { code: 'host-unknown' } })
})
