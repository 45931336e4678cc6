/** A Redis replica that would evict keys: the overview, the Readiness tab and the member panel show it. */
import { RedisSentinel } from '../integration/engines/support/redis-sentinel'
import { redisInstalled } from '../integration/engines/support/redis-servers'
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import { resize } from './support/inspection'
import { accessibilityOf, chooseLanguage } from './support/story'

test('an unsafe successor is found, compared and accepted', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!redisInstalled(), 'There is no Redis on this machine.')
  test.setTimeout(120_000)
  const { page } = quorate
  const redis = await RedisSentinel.start(undefined, { isPlain: true })
  const [primary = '', small = '', other = ''] = redis.data
  try {
    await redis.cli(primary, 'setrange', 'key', '6000000', 'x')
    await redis.cli(small, 'config', 'set', 'maxmemory', '4mb', 'maxmemory-policy', 'allkeys-lru')
    await command(quorate, 'cluster', 'attach', `redis://${redis.sentinels[0]}`, 'cache')
    await page.getByRole('link', { name: 'Overview', exact: true }).click()
    const link = page.getByRole('row', { name: /cache/ }).getByRole('link', { name: /findings/ })
    await expect(link).toBeVisible({ timeout: 30_000 })
    await page.screenshot({ path: screenshotPath('readiness-overview') })
    await link.click()
    await expect(page.getByRole('heading', { name: `Failover may make an unsafe choice: ${small}` })).toBeVisible()
    const findings = page.getByRole('region', { name: 'Findings' })
    await expect(findings).toContainText('CONFIG SET maxmemory 0')
    await expect(findings.getByRole('button', { name: 'Apply maxmemory = 0…' })).toBeVisible()

    await redis.cli(other, 'config', 'set', 'timeout', '300')
    await findings.getByRole('button', { name: 'Check now' }).press('Enter')
    await expect(findings).toContainText(`timeout is 300 on ${other}, not 0`)
    await redis.cli(other, 'config', 'set', 'maxmemory-policy', 'volatile-ttl')
    await findings.getByRole('button', { name: 'Check now' }).press('Enter')
    const undecided = findings.getByRole('listitem').filter({ hasText: /maxmemory-policy is .*volatile-ttl/ })
    await undecided.getByRole('button', { expanded: false }).press('Enter')
    await expect(undecided).toContainText('Quorate cannot tell which value is right')
    await expect(undecided.getByRole('button', { name: 'Copy fix' })).toHaveCount(0)
    await page.screenshot({ path: screenshotPath('readiness') })
    await undecided.getByRole('button', { expanded: true }).press('Enter')
    expect.soft((await accessibilityOf(page)).violations).toEqual([])
    const address = page.url()

    await findings.getByRole('button', { name: 'Accept with a reason' }).press('Enter')
    await page.keyboard.type('Only a cache\n')
    await expect(findings.getByRole('button', { name: /^Accepted.*Only a cache/ })).toBeVisible()
    await findings.getByRole('button', { name: 'Reopen' }).press('Enter')
    await expect(findings).toContainText('0 accepted')

    await findings.getByRole('button', { name: 'Compare parameters' }).press('Enter')
    await expect(page.getByRole('row', { name: /^maxmemory Critical/ })).toContainText('4194304')
    await page.screenshot({ path: screenshotPath('readiness-parameters') })
    expect.soft((await accessibilityOf(page)).violations).toEqual([])

    await chooseLanguage(page, 'zh-CN')
    await page.evaluate((url) => location.assign(url), address)
    await resize(page, 1_024)
    await expect(page.getByRole('main')).toContainText('它被提升后会淘汰键')
    await page.screenshot({ path: screenshotPath('readiness-zh') })
  } finally {
    await redis.close()
  }
})
