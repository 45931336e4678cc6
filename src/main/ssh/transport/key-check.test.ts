/** Nothing about the user is said before the host has shown the right key. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { describe, expect, it, vi } from 'vitest'
import { traceStep } from '../connection'
import { value } from '#test/integration/support/console'
import { claimKey, makeKey, openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'
import { NON_INTERACTIVE } from '../open'
import type { HostKeyVerifier } from '../host-key-verification'
import { connectBySsh2 } from './ssh2'

describe('no login is tried', () => {
  it('where the key is new and nobody is there to ask, or says no', async () => {
    const { settings, logins } = await startTestServer()
    for (const strictHostKeyChecking of ['yes', 'ask'] as const) {
      const { network } = openTestNetwork({ ...settings, strictHostKeyChecking, userKnownHostsFiles: ['/dev/null'] })
      expect(await network.connect('db1')).toMatchObject({ error: { code: 'host-unknown' } })
    }
    expect(logins).toEqual([])
  })

  it('where the key has changed or was revoked, whatever the configuration says; an open session goes on', async () => {
    const { settings, logins } = await startTestServer({
      connected: (client) => void client.on('tcpip', (accept) => void accept().end('still here')),
    })
    const [file = ''] = settings.userKnownHostsFiles
    const open = value(await openTestNetwork(settings).network.connect('db1'))
    const before = logins.length
    const known = readFileSync(file, 'utf8')
    const connect = () => openTestNetwork({ ...settings, strictHostKeyChecking: 'no' }).network.connect('db1')
    appendFileSync(file, `@revoked ${known}`)
    expect(await connect()).toMatchObject({
      error: { code: 'host-key-revoked', message: expect.stringContaining(`${file}, line 2`) as string },
    })
    writeFileSync(file, `${known.split(' ')[0]} ${makeKey().public}\n`)
    expect(await connect()).toMatchObject({
      error: { code: 'host-key-changed', message: expect.stringContaining(`${file}, line 1`) as string },
    })
    expect(traceStep('host-key', await connect(), '').keyChange).toEqual({
      known: expect.stringContaining('SHA256:') as string,
      presented: expect.stringContaining('SHA256:') as string,
      where: `${file}, line 1`,
    })
    expect(logins).toHaveLength(before)
    const stream = value(await open.dial({ host: '10.0.0.5', port: 1 }))
    expect(String(await new Promise((resolve) => stream.once('data', resolve)))).toBe('still here')
  })

  it.each([
    [
      'throws',
      () => {
        throw new Error('no')
      },
    ],
    ['promises', () => Promise.resolve({ ok: true })],
    ['says null', () => null],
    ['says 0', () => 0],
    ['says nothing', () => undefined],
  ])('where the check of the key %s', async (_how, judge) => {
    const { settings, logins } = await startTestServer()
    const stream = connect(settings.port, settings.address)
    const trust = { algorithms: ['ssh-ed25519'], needsCertificate: false, judge } as unknown as HostKeyVerifier
    const ignore = (): void => undefined
    expect(
      await connectBySsh2({
        settings,
        stream,
        trust,
        questions: NON_INTERACTIVE,
        onKeyRejected: ignore,
        onlySsh: ignore,
        onAdditionalKeys: ignore,
        onStep: ignore,
      }),
    ).toMatchObject({ ok: false })
    expect(logins).toEqual([])
  })
})

it('a further key that the server does not prove to have is not remembered', async () => {
  const claims: Promise<void>[] = []
  const { settings } = await startTestServer({
    connected: (client) => void client.on('ready', () => void claims.push(claimKey(client, makeKey().public))),
  })
  const connection = value(await openTestNetwork(settings).network.connect('db1'))
  await vi.waitFor(() => expect(claims).toHaveLength(1))
  await claims[0]
  // Whatever it answers comes after the false proof.
  await connection.check()
  expect(readFileSync(settings.userKnownHostsFiles[0] ?? '', 'utf8').split('\n')).toHaveLength(2)
})
