/** A password that a server was given over HTTP, across a kill. */
import fs from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { etcdInstalled } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { HaServer, startEtcd } from './support/ha-servers'

const [TOKEN, PASSWORD] = ['t'.repeat(40), 'the-operator-password']

test.skipIf(!etcdInstalled())('a secret outlasts the server with a key, and is listed as unsaved without', async () => {
  const env: NodeJS.ProcessEnv = { TOKEN }
  const config = { users: [{ name: 'admin', role: 'admin', tokenEnv: 'TOKEN' }], clusters: [] }
  const [{ endpoints }, servers] = await Promise.all([startEtcd(), HaServer.startAll(1, config, env)])
  const server = servers[0] as HaServer
  const restart = () => server.stop('SIGKILL').then(() => server.start())
  const send = (method: string, route: string, body: object) =>
    fetch(new URL(`api/v1/resources/${route}`, server.url), {
      method,
      headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }).then((response) => response.json())
  const setOperator = (operator: object) => send('PATCH', 'clusters/orders', { operator })

  const spec = { name: 'orders', address: `etcd://${endpoints.join()}`, operator: { user: 'a', password: PASSWORD } }
  expect(await send('POST', 'clusters', spec)).toMatchObject({ resource: { unsavedSecrets: ['operator.password'] } })
  env['QUORATE_SECRET_KEY_FILE'] = path.join(temporaryFolder(), 'key')
  fs.writeFileSync(env['QUORATE_SECRET_KEY_FILE'], 'k'.repeat(32))
  await restart()
  expect(JSON.stringify(await setOperator({ user: 'b' }))).toContain('The secret is not stored')

  expect((await setOperator({ password: PASSWORD })).resource).not.toHaveProperty('unsavedSecrets')
  await restart()
  expect(await setOperator({ user: 'b' })).toMatchObject({ resource: { spec: { operator: { user: 'b' } } } })
  expect(JSON.stringify(await server.call('audit.list', { limit: 10 }))).toContain('"sensitiveKeys":"operator"')
  const files = fs
    .readdirSync(server.dataDirectory, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
  expect(
    files.filter(({ parentPath, name }) => fs.readFileSync(path.join(parentPath, name)).includes(PASSWORD)),
  ).toEqual([])
})
