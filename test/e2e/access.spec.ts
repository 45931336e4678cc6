/** What a signed-in user sees: a viewer only looks, and an operator approves somebody else's plan. */
import type { Page } from '@playwright/test'
import { expect, test } from './support'
import { command } from './support/command'
import { sharedBrowser } from './support/fixtures'
import {
  goToSection,
  accessibilityOf,
  applyPlan,
  chooseLanguage,
  goTo,
  inBothThemes,
  openCluster,
  operate,
  search,
  startLocalCluster,
} from './support/story'

const CLUSTER = 'Local cluster'

async function signIn(owner: Page, token: string): Promise<{ page: Page; refusals: string[] }> {
  const { origin } = new URL(owner.url())
  const page = await (await sharedBrowser()).newPage({ viewport: owner.viewportSize(), reducedMotion: 'reduce' })
  const refusals: string[] = []
  page.on('pageerror', (error) => refusals.push(error.message))
  page.on('websocket', (socket) => {
    // Every window subscribes to SSH prompts, and shows nothing of a refusal.
    const ignored = new Set<unknown>()
    const idOf = (payload: string | Buffer): unknown => /"id":(\d+)/.exec(String(payload))?.[1]
    socket.on('framesent', ({ payload }) => /hosts\.questions/.test(String(payload)) && ignored.add(idOf(payload)))
    socket.on('framereceived', ({ payload }) => {
      if (/"forbidden"/.test(String(payload)) && !ignored.has(idOf(payload))) refusals.push(String(payload))
    })
  })
  await page.goto(`${origin}/#token=${token}`)
  return { page, refusals }
}

test('a viewer only looks, and an operator approves the plan of somebody else', async ({ quorate }) => {
  const owner = quorate.page
  await startLocalCluster(owner)
  await command(quorate, 'cluster', 'critical', CLUSTER, 'on', '--approval')
  const leeToken = (await command(quorate, 'token', 'create', 'lee', '--role', 'operator')).trim()

  await search(owner, 'tokens', 'Access')
  await owner.getByRole('button', { name: 'Add token' }).click()
  await owner.getByRole('textbox', { name: 'Clusters', exact: true }).fill(CLUSTER)
  await owner.getByRole('dialog').getByRole('textbox', { name: 'Name' }).fill('vera')
  await owner.keyboard.press('Enter')
  const secret = owner.getByText(/^qrt_/)
  await secret.scrollIntoViewIfNeeded()
  await inBothThemes(owner, 'access-tokens')

  const { page: viewer, refusals } = await signIn(owner, await secret.innerText())
  await expect(viewer.getByRole('link', { name: 'vera · Viewer' })).toBeVisible()
  await openCluster(viewer, CLUSTER)
  for (const name of [
    'Replication',
    'Health',
    'All metrics',
    'Alerts and events',
    'Readiness',
    'Settings',
    'Lab',
    'Operations',
    'Topology',
  ] as const)
    await goTo(viewer, name)
  await expect(viewer.getByRole('button', { name: 'Operate', exact: true })).toBeHidden()
  await inBothThemes(viewer, 'access-viewer')
  await goToSection(viewer, 'Incidents')
  await viewer.getByRole('radio', { name: 'With alerts and events' }).click()
  for (const tab of ['Rules', 'Silences']) await goToSection(viewer, 'Incidents', tab)
  await viewer.getByRole('link', { name: 'Hosts' }).click()
  await viewer.getByRole('link', { name: 'vera · Viewer' }).click()
  await chooseLanguage(viewer, 'zh-CN')
  await expect(viewer.getByText('已登录：vera')).toBeVisible()
  await inBothThemes(viewer, 'access-settings')
  expect(refusals).toEqual([])

  await owner.getByRole('button', { name: 'Revoke: vera' }).click()
  await owner.getByRole('alertdialog').or(owner.getByRole('dialog')).getByRole('button', { name: 'Revoke' }).click()
  await expect(viewer.getByRole('alert')).toHaveText('此令牌不存在、已吊销或已过期。')
  await inBothThemes(viewer, 'access-revoked')
  await viewer.getByLabel('令牌').fill(leeToken)
  await viewer.keyboard.press('Enter')
  await expect(viewer.getByRole('link', { name: 'lee · 操作员' })).toBeVisible()
  await viewer.context().close()

  await openCluster(owner, CLUSTER)
  await operate(owner, 'Switch over')
  const plan = owner.getByRole('dialog')
  await expect(plan).toContainText('Awaiting approval')
  await expect(plan.getByRole('button', { name: 'Apply' })).toBeDisabled()
  await inBothThemes(owner, 'access-awaiting')

  const { page: lee } = await signIn(owner, leeToken)
  await openCluster(lee, CLUSTER)
  await goTo(lee, 'Operations')
  await inBothThemes(lee, 'access-approvals')
  await lee.getByRole('button', { name: /^Review/ }).click()
  await lee.getByRole('dialog').getByRole('button', { name: 'Approve' }).click()
  await expect(plan).toContainText('Approved by lee')
  expect((await accessibilityOf(lee)).violations).toEqual([])
  await inBothThemes(lee, 'access-approved')
  await lee.context().close()
  for (const field of await plan.getByRole('textbox', { name: new RegExp(CLUSTER) }).all()) await field.fill(CLUSTER)
  await applyPlan(owner)
})

test('the admin of one cluster changes its rules and silences it, but not the defaults @variant', async ({
  quorate,
}) => {
  await startLocalCluster(quorate.page)
  const token = await command(quorate, 'token', 'create', 'ada', '--role', 'admin', '--cluster', CLUSTER)
  const { page, refusals } = await signIn(quorate.page, token.trim())
  await openCluster(page, CLUSTER)
  await goTo(page, 'Settings')
  await page.getByRole('link', { name: 'Alert rules' }).click()
  const rule = page.getByRole('switch', { name: /: Enabled$/ }).first()
  await rule.click()
  await expect(page.getByRole('button', { name: /: Reset your overrides$/ })).toHaveCount(1)
  const filter = page.getByRole('combobox', { name: 'Cluster' })
  await filter.focus()
  await filter.selectOption({ label: 'All clusters' })
  await expect(rule).toBeDisabled()
  await expect(filter).toBeFocused()

  await search(page, 'silences local', 'Silences')
  await expect(page).toHaveURL(/incidents\/silences\?cluster=./)
  await page.getByRole('button', { name: 'New silence…' }).click()
  await page.getByLabel('Reason').fill('disk')
  await page.keyboard.press('Enter')
  await expect(page.getByRole('button', { name: 'Edit: disk' })).toBeVisible()
  expect(refusals).toEqual([])
  await page.context().close()
})
