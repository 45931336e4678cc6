/** A shared server under a sub-path behind nginx, with the location block of docs/reference/server.md. */
import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { expect, test, type Page } from '@playwright/test'
import { localhostCertificate } from '../integration/support/certificate'
import { freePorts } from '../integration/support/ports'
import { sharedBrowser } from './support/fixtures'
import { startIdentityProvider } from './support/identity-provider'
import { root, temporaryFolder } from './support/places'
import { accessibilityOf, inBothThemes } from './support/story'

const CLI = path.join(root, 'out', 'main', 'cli.js')
const CLIENT_SECRET = 'a-client-secret'
const DEEP_LINK = '#/settings?from=a%20page'
const children: ChildProcess[] = []
let [folder, url, printed, providerPort] = ['', '', '', 0]

const quorate = async (...argv: string[]): Promise<string> =>
  (await promisify(execFile)(process.execPath, [CLI, ...argv, '--data', 'data'], { cwd: folder })).stdout
const write = (name: string, text: string): void => writeFileSync(path.join(folder, name), text)

function run(program: string, argv: readonly string[]): void {
  const child = spawn(program, argv, { cwd: folder, env: { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` } })
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (printed += chunk.toString()))
  children.push(child)
}

async function open(address: string): Promise<Page> {
  const context = await (await sharedBrowser()).newContext({ ignoreHTTPSErrors: true, reducedMotion: 'reduce' })
  const page = await context.newPage()
  await expect(async () => expect((await page.request.get(`${url}readyz`)).status()).toBe(200)).toPass({
    intervals: [100],
  })
  await page.goto(address)
  return page
}

test.beforeAll(async () => {
  const [proxyPort, port, third = 0] = await freePorts(3)
  ;[folder, url, providerPort] = [temporaryFolder('shared'), `https://localhost:${proxyPort}/quorate/`, third]
  const { cert, key } = localhostCertificate()
  write('tls.pem', cert + key)
  write('secret', CLIENT_SECRET)
  write(
    'quorate.yaml',
    `server: { listen: "127.0.0.1:${port}", url: "${url}", behindProxy: true }
oidc:
  issuer: http://127.0.0.1:${providerPort}
  clientId: quorate
  clientSecretFile: secret
  groups: { sre: { role: operator } }
`,
  )
  const location = /```nginx\n([^`]+)```/.exec(
    readFileSync(path.join(root, 'docs', 'reference', 'server.md'), 'utf8'),
  )?.[1]
  const temporaries = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`)
  write(
    'nginx.conf',
    `daemon off; master_process off; pid nginx.pid; events {}
http { access_log off; ${temporaries.join(' ')}
  server { listen 127.0.0.1:${proxyPort} ssl; ssl_certificate tls.pem; ssl_certificate_key tls.pem;
${location?.replace(':8080', `:${port}`)} } }`,
  )
  run(process.execPath, [CLI, 'serve', '--config', 'quorate.yaml', '--data', 'data'])
  run('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'])
})

test.afterAll(() => Promise.all(children.filter((child) => child.kill()).map((child) => once(child, 'exit'))))

test('single sign-on admits the members of a group, and returns them to their link', async () => {
  const page = await open(url + DEEP_LINK)
  const signOn = page.getByRole('button', { name: 'Use single sign-on' })
  const signOnAs = async (name: string): Promise<void> => {
    await page.context().clearCookies({ domain: '127.0.0.1' })
    await signOn.click()
    await page.getByRole('link', { name }).click()
  }
  await expect(signOn).toBeFocused()
  await page.keyboard.press('Enter')
  await expect(page.getByRole('alert')).toContainText('The identity provider is unavailable.')
  const stopProvider = await startIdentityProvider({
    port: providerPort,
    client: { id: 'quorate', secret: CLIENT_SECRET, callback: `${url}auth/callback` },
    accounts: { ada: ['staff', 'sre'], bob: ['staff'] },
  })
  await signOnAs('cancel')
  await expect(page.getByRole('alert')).toContainText('or it was cancelled.')
  await signOnAs('bob')
  await expect(page.getByRole('alert')).toContainText('Your account is not in any group that has access')
  expect((await accessibilityOf(page)).violations).toEqual([])
  await inBothThemes(page, 'sign-in')
  await signOnAs('ada')
  await expect(page.getByRole('link', { name: 'ada@example.org · Operator' })).toBeVisible()
  stopProvider()
  expect(page.url()).toMatch(/\/quorate\/#\/settings\?from=a(%20|\+)page$/)
  expect(await page.context().cookies(url)).toMatchObject([
    { httpOnly: true, secure: true, sameSite: 'Strict', path: '/quorate/' },
  ])
  await inBothThemes(page, 'signed-in')
  await page.getByRole('button', { name: 'Sign out' }).click()
  await expect(signOn).toBeVisible()
  await page.goto(`${url}auth/callback?code=a&state=b`)
  await expect(page.getByRole('alert')).toContainText('began in another tab')
  expect(printed).not.toContain(CLIENT_SECRET)
  await page.context().close()
})

test('a token signs in by keyboard, and its revocation returns to the sign-in page', async () => {
  const page = await open(url.slice(0, -1) + DEEP_LINK)
  const token = /qrt_\S+/.exec(await quorate('token', 'create', 'eve', '--role', 'viewer'))?.[0] ?? ''
  await page.getByRole('radio', { name: '简体中文' }).click()
  await page.getByLabel('令牌').fill('mistyped')
  await page.keyboard.press('Enter')
  await expect(page.getByRole('alert')).toHaveText('此令牌不存在、已吊销或已过期。')
  await inBothThemes(page, 'sign-in-chinese')
  await page.getByLabel('令牌').fill(token)
  await page.keyboard.press('Enter')
  await expect(page.getByRole('link', { name: 'eve · 查看者' })).toBeVisible()
  await quorate('token', 'revoke', 'eve')
  await expect(page.getByText('会话已过期，或其令牌已吊销。')).toBeVisible()
  expect(page.url()).toContain('#/settings')
  expect(printed).toContain('eve signed in from 127.0.0.1.')
  expect(printed).not.toMatch(/qrt_|#token|mistyped/)
  await page.context().close()
})
