/**
 * A group in which one may lie, in the real window: made, watched, lied to, and healed. And a cluster whose members
 * change.
 */
import { expect, test } from './support'
import {
  allAgree,
  applyPlan,
  goTo,
  inBothThemes,
  leaderOf,
  openCreateForm,
  operate,
  operateOn,
  QUORATE,
  sentence,
  startLoad,
  startLocalCluster,
} from './support/story'

test('a PBFT cluster: views and a primary, a liar that the others expose, and its undo @variant', async ({
  quorate,
}) => {
  test.setTimeout(180_000)
  const { page } = quorate
  await openCreateForm(page)
  await page.getByRole('radio', { name: 'PBFT' }).click()
  await expect(page.getByText('Four replicas: tolerates one crashed or Byzantine replica.')).toBeVisible()
  await page.getByRole('button', { name: 'Start a local 4-node cluster' }).click()
  await expect(sentence(page)).toHaveText(allAgree(4, 'view'), { timeout: 60_000 })
  await goTo(page, 'Consensus')
  await expect(page.getByText(/View \d+/).first()).toBeAttached()

  await goTo(page, 'Lab')
  // Read last: a busy machine changes views by itself.
  await expect(sentence(page)).toHaveText(allAgree(4, 'view'), { timeout: 60_000 })
  const primary = await leaderOf(page)
  await page.getByLabel(`Behaviour of ${primary}`).selectOption({ label: 'Equivocates' })
  await expect(page.getByText('Start the load to see Byzantine behaviour')).toBeVisible()
  await startLoad(page)
  await expect(page.getByText('Load 10/s')).toBeVisible()
  await expect(page.getByText('1 of 4 members is Byzantine; the cluster tolerates 1.')).toBeVisible()
  // Whichever is told first: that it violated the protocol, or that it fell behind the others.
  await expect(sentence(page)).toHaveText(/^(Writes go on|Idle)\. .*losing one more stops writes\.$/, {
    timeout: 60_000,
  })
  await expect(
    page.locator('dl').getByText('Outvoted responses', { exact: true }).locator('xpath=following-sibling::dd'),
  ).not.toHaveText('0', { timeout: 60_000 })
  await inBothThemes(page, 'protocols-lab-liar')
  await goTo(page, 'Topology')
  await expect(page.locator(`[data-node="${primary}"]`)).toContainText('Proven Byzantine', { timeout: 30_000 })
  await expect(page.locator('[data-node]', { hasText: 'Proven Byzantine' })).toHaveCount(1)
  await page.getByRole('radio', { name: 'Tables' }).click()
  const markedRows = page.getByRole('row').filter({ hasText: 'Proven Byzantine' })
  await expect(markedRows).toContainText([primary])
  await inBothThemes(page, 'protocols-topology-liar')
  await goTo(page, 'Consensus')
  await expect(page.locator('.matrix .byzantine')).toHaveCount(1)
  await inBothThemes(page, 'protocols-consensus-liar')
  await goTo(page, 'Alerts and events')
  await expect(page.getByText(new RegExp(`^${primary} violated the protocol, according to `)).first()).toBeVisible({
    timeout: 30_000,
  })

  await goTo(page, 'Lab')
  await page.getByRole('button', { name: `Undo: ${primary} is equivocating` }).click()
  await expect(page.getByText('0 active')).toBeVisible()
  // Proofs outlast the lie. As it is honest again it contradicts what it said before, which may prove the lie once
  // more.
  await expect(async () => {
    const trust = page.getByRole('button', { name: `Trust ${primary} again` })
    if (await trust.isVisible()) await trust.click()
    await expect(sentence(page)).toHaveText(allAgree(4), { timeout: 5_000 })
  }).toPass({ timeout: 90_000 })
  await page.getByRole('button', { name: 'Stop the load' }).click()
  await goTo(page, 'Alerts and events')
  await page.getByPlaceholder('Filter by text').fill('equivocate')
  await expect(
    page.getByText(`${primary} was made to equivocate: it sends conflicting messages to the others.`),
  ).toBeVisible()
  await page.getByPlaceholder('Filter by text').fill('violated the protocol')
  await expect(page.getByText(new RegExp(`reports that ${primary} violated the protocol`)).first()).toBeVisible()
})

test('a Raft cluster grows by a node, after its consequence was shown @variant', async ({ quorate }) => {
  test.setTimeout(120_000)
  const { page } = quorate
  await startLocalCluster(page)
  await expect(sentence(page)).toHaveText(QUORATE)
  await goTo(page, 'Members')
  await operate(page, 'Add a member')
  await expect(page.getByRole('dialog')).toContainText('Adds n4 as a voter.')
  await expect(page.getByRole('dialog')).toContainText(/Failures tolerated\s*1\s*now\s*1\s*during\s*1\s*after/)
  await inBothThemes(page, 'protocols-add-node')
  await applyPlan(page)
  await expect(sentence(page)).toHaveText(allAgree(4), { timeout: 60_000 })
  await operateOn(page, 'n2', 'Remove')
  await applyPlan(page)
  await expect(sentence(page)).toHaveText(QUORATE, { timeout: 60_000 })
  await inBothThemes(page, 'protocols-members')
})
