import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { UdpServer } from './udp-server'

it.runIf(process.platform === 'linux')('replies from the address that was asked, and shares no port', async () => {
  const [client, probe] = [createSocket('udp4').bind(0, '127.0.0.1'), createSocket('udp4').bind(0, '127.0.0.1')]
  await once(probe, 'listening')
  const { port } = probe.address()
  await once(probe.close(), 'close')
  const listen = (): Promise<void> => {
    const server = new UdpServer({ host: '0.0.0.0', port }, (message) => Promise.resolve(message))
    onTestFinished(() => server.close())
    return server.listen()
  }
  onTestFinished(() => void client.close())
  await listen()
  client.send('hello', port, '127.0.0.2')
  expect((await once(client, 'message'))[1]).toMatchObject({ address: '127.0.0.2' })
  await expect(listen()).rejects.toThrow('EADDRINUSE')
})
