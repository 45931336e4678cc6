import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { connect } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { dialServer } from '#main/remote'
import { clientOver } from '#wire/client'
import { built } from './support/built'
import { localhostCertificate } from './support/certificate'
import { value } from './support/console'
import { temporaryFolder } from './support/folders'
import { until } from './support/until'

const TOKEN = 'a-token-of-the-file'
const CONFIG = `server: { tls: { certFile: tls.pem, keyFile: tls.pem } }
users: [{ name: ada, role: viewer, tokenFile: token }]
`

it('serves TLS with JSON logs, and renews its certificate on SIGHUP whatever else is wrong', async () => {
  const folder = temporaryFolder()
  const write = (name: string, text: string): void => writeFileSync(path.join(folder, name), text)
  const [first, renewed] = [localhostCertificate(), localhostCertificate()]
  write('tls.pem', first.cert + first.key)
  write('token', TOKEN)
  write('quorate.yaml', CONFIG)
  const child = spawn(process.execPath, [built.cliEntry, 'serve', '--config', 'quorate.yaml', '--data', 'data'], {
    cwd: folder,
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  let printed = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (printed += chunk.toString()))
  const port = await until('the address', 30_000, () => /Quorate is at https:\S+:(\d+)\/ /.exec(printed)?.[1])
  const dial = (ca: string) => dialServer({ url: `https://localhost:${port}`, token: TOKEN, ca, version: '' })
  const client = clientOver(value(await dial(first.cert)).channel)

  const acceptsClassical = (): Promise<boolean> => {
    const socket = connect({ host: '127.0.0.1', port: Number(port), rejectUnauthorized: false, ecdhCurve: 'X25519' })
    return once(socket, 'secureConnect')
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy())
  }
  expect(await acceptsClassical()).toBe(true)
  write('quorate.yaml', `${CONFIG}settings: { requirePostQuantum: true }\n`)
  child.kill('SIGHUP')
  await until('a classical key exchange to be refused', 30_000, async () => !(await acceptsClassical()))
  expect(value(await dial(first.cert)).keyExchange).toBe('X25519MLKEM768')

  write('tls.pem', renewed.cert + first.key)
  child.kill('SIGHUP')
  await until('the wrong key to be reported', 30_000, () => printed.includes('stays in use. The key does not belong'))
  expect((await dial(first.cert)).ok).toBe(true)

  write('tls.pem', renewed.cert + renewed.key)
  write('quorate.yaml', `${CONFIG}mistake: true\n`)
  child.kill('SIGHUP')
  await until('the new certificate', 30_000, async () => (await dial(renewed.cert)).ok)
  expect(await acceptsClassical()).toBe(false)
  expect(value(await client.call('access.caller', {}))).toMatchObject({ name: 'ada', role: 'viewer' })

  child.kill('SIGTERM')
  expect(await once(child, 'close')).toEqual([0, null])
  for (const line of printed.trimEnd().split('\n'))
    expect(Object.keys(JSON.parse(line) as object)).toEqual(['time', 'level', 'message'])
  expect(printed).not.toMatch(new RegExp(`#token|${TOKEN}`))
})
