import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { Kubernetes } from '.'
import { describeCommand } from './exec-plugin'
import { readKubeconfig, resolveContext, type Machine } from './kubeconfig'

let home = ''
beforeEach(() => void (home = mkdtempSync(path.join(tmpdir(), 'quorate-kubeconfig-'))))
afterEach(() => rmSync(home, { recursive: true }))

function write(name: string, text: string): string {
  const file = path.join(home, name)
  mkdirSync(path.dirname(file), { recursive: true })
  writeFileSync(file, text)
  return file
}
const machine = (environment = {}): Machine => ({ home, environment, serviceAccountDirectory: path.join(home, 'sa') })
async function resolve(name: string, environment = {}) {
  const config = await readKubeconfig(null, machine(environment))
  return config.ok ? resolveContext(config.value, name) : config
}
const configOf = (context: string, user = 'token: one'): string => `current-context: "${context}"
clusters: [{ name: c, cluster: { server: "https://127.0.0.1:1" } }]
users: [{ name: u, user: { ${user} } }]
contexts: [{ name: "${context}", context: { cluster: c, user: u } }]`

test('in a KUBECONFIG list the first definition wins, and paths are relative to their own file', async () => {
  const first = write(
    'a/config',
    'contexts: [{ name: prod, context: { cluster: c, user: u, namespace: db } }]\nusers: null',
  )
  const second = write('b/config', configOf('prod', 'tokenFile: token, token: inline, as: jane'))
  write('b/token', 'from-file\n')
  const KUBECONFIG = [first, '', path.join(home, 'missing'), second].join(path.delimiter)
  expect(await resolve('', { KUBECONFIG })).toMatchObject({
    value: {
      name: 'prod',
      namespace: 'db',
      headers: { authorization: 'Bearer from-file', 'impersonate-user': 'jane' },
    },
  })
})

test('a pod uses its service account, unless a kubeconfig has a current context', async () => {
  for (const [name, text] of Object.entries({ token: 'of-pod', namespace: 'ops', 'ca.crt': 'PEM' }))
    write(`sa/${name}`, text)
  const inPod = { KUBERNETES_SERVICE_HOST: '::1', KUBERNETES_SERVICE_PORT: '6444' }
  expect(await resolve('', inPod)).toMatchObject({
    value: { name: 'in-cluster', namespace: 'ops', ca: 'PEM', server: { host: '[::1]:6444' } },
  })
  write('.kube/config', configOf('prod'))
  expect(await resolve('', inPod)).toMatchObject({ value: { name: 'prod' } })
  expect(await resolve('in-cluster', inPod)).toMatchObject({ value: { headers: { authorization: 'Bearer of-pod' } } })
})

test.each([
  ['users: [{ name: u, user: { token: "SECRET }', /is not valid YAML at line 1/],
  ['users: [{ name: u, user: { token: [SECRET] } }]', /invalid value at users\.0\.user\.token/],
  ['- SECRET', /invalid value|no current context/],
  ['', /no current context/],
  [configOf('x').replace('https://', 'ftp://'), /not an https:\/\/ address/],
  [configOf('x').replace('user: u }', 'user: other }'), /Context x refers to a user that is not in/],
  [configOf('x', 'client-key: gone.pem'), /client key .*gone\.pem cannot be read/],
  [configOf('x', 'token: "SECRET\\nmore"'), /characters that HTTP does not allow/],
  [configOf('x', 'auth-provider: { name: gcp }'), /auth-provider, which is not supported/],
])('a broken kubeconfig is explained without quoting it: %#', async (text, message) => {
  write('.kube/config', text)
  const result = await resolve('')
  expect(result).toMatchObject({ error: { code: 'bad-kubeconfig', message: expect.stringMatching(message) as string } })
  expect(JSON.stringify(result)).not.toContain('SECRET')
})

test('the kubeconfig decides where a context with slashes ends', async () => {
  const context = 'arn:aws:eks:eu-west-1:1:cluster/prod'
  const kubernetes = new Kubernetes({ mayRun: async () => false, machine: machine() })
  expect(await kubernetes.resolve('k8s://x', null)).toMatchObject({
    error: { message: `There is no kubeconfig at ${path.join(home, '.kube', 'config')}.` },
  })
  write('.kube/config', configOf(context))
  const scopeOf = (address: string) => kubernetes.resolve(address, null)
  expect(await scopeOf(`k8s://${context}`)).toMatchObject({ value: { context, namespace: null } })
  expect(await scopeOf(`k8s://${context}/db`)).toMatchObject({ value: { context, namespace: 'db' } })
  expect(await scopeOf('k8s:///db')).toMatchObject({ value: { context, namespace: 'db' } })
  expect(await scopeOf(`k8s://${context}/..`)).toMatchObject({ error: { code: 'bad-name' } })
  expect(await scopeOf('k8s://prod/db')).toMatchObject({ error: { hint: `Specify one of ${context}.` } })
})

test('the approved command shows its environment, but no secrets', () => {
  const env = [
    { name: 'AWS_PROFILE', value: 'a b' },
    { name: 'AWS_SECRET_ACCESS_KEY', value: 'x' },
  ]
  const args = ['get-token', '--oidc-client-secret=x', '--password', 'x', '--region', 'eu']
  expect(describeCommand({ command: 'login', args, env })).toBe(
    '"AWS_PROFILE=a b" AWS_SECRET_ACCESS_KEY=… login get-token --oidc-client-secret=… --password … --region eu',
  )
})
