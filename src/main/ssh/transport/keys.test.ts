/** Which keys a server is offered. */
import { chmodSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import path from 'node:path'
import ssh2, { type ParsedKey } from 'ssh2'
import { expect, it, onTestFinished } from 'vitest'
import { makeKey, openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'
import { SSH_LIMITS } from '../limits'

it('at most five keys are offered, each once, and none that others can read', async () => {
  const { settings, folder, logins } = await startTestServer({ login: (context) => context.reject(['publickey']) })
  const identityFiles = Array.from({ length: 8 }, (_, at) => path.join(folder, `id_${at}`))
  for (const file of identityFiles) writeFileSync(file, makeKey().private, { mode: 0o600 })
  const [open = ''] = identityFiles
  chmodSync(open, 0o644)
  const missing = path.join(folder, 'mistyped')
  const { network, steps } = openTestNetwork({ ...settings, identityFiles: [missing, ...identityFiles] })
  expect(await network.connect('db1')).toMatchObject({ error: { code: 'login-rejected' } })
  expect(logins).toEqual(['none', ...Array<string>(SSH_LIMITS.keysOfferedMax).fill('publickey')])
  const said = steps.map(({ text }) => text)
  expect(said).toContain(`${open} can be read by users other than its owner. Run: chmod 600 ${open}`)
  expect(said).toContain(`${missing} does not exist.`)
  expect(said.join('\n')).not.toContain(`not accept: key ${open}`)
})

it.skipIf(process.platform === 'win32').each([
  [false, '(agent).'],
  [true, `${path.sep}id.`],
])('the agent logs in before a file does, but not with IdentitiesOnly (%s)', async (identitiesOnly, used) => {
  const { settings, folder } = await startTestServer()
  const [key, identityAgent] = [ssh2.utils.parseKey(makeKey().private) as ParsedKey, path.join(folder, 'agent')]
  const server = createServer((socket) => {
    const agent = new ssh2.AgentProtocol(false)
    agent
      .on('identities', (request) => agent.getIdentitiesReply(request, [key]))
      .on('sign', (request, _key, data) => agent.signReply(request, key.sign(data)))
    socket
      .on('error', () => undefined)
      .pipe(agent)
      .pipe(socket)
  }).listen(identityAgent)
  onTestFinished(() => void server.close())
  const { network, steps } = openTestNetwork({ ...settings, identityAgent, identitiesOnly })
  await network.connect('db1')
  expect(steps.filter(({ step }) => step === 'login')).toMatchObject([
    { ok: true, text: expect.stringContaining(used) as string },
  ])
})
