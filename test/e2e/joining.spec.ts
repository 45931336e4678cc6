/** A new Redis replica whose first copy is slow: its card and its panel say so, and the cluster stays healthy. */
import { freeNames, portOf, redisInstalled, RedisServers } from '../integration/engines/support/redis-servers'
import { expect, screenshotPath, test } from './support'
import { command } from './support/command'
import { chooseLanguage } from './support/story'

const OPEN = ['requirepass ""', 'masterauth ""']

test('a new replica is joining', { tag: '@variant' }, async ({ quorate }) => {
  test.skip(!redisInstalled(), 'There is no Redis on this machine.')
  const { page } = quorate
  const [redis, [primary = '', replica = '', added = '']] = [new RedisServers(), await freeNames(3)]
  try {
    await redis.replicate([primary, replica], [...OPEN, 'rdbcompression no'])
    await redis.cli(primary, 'eval', "for i = 1, 2000 do redis.call('setrange', i, 20000, 'x') end", '0')
    await redis.cli(primary, 'config', 'set', 'rdb-key-save-delay', '50000')
    await command(quorate, 'cluster', 'attach', `redis://${primary}`, 'cache')
    await page.getByRole('link', { name: /cache/ }).first().click()
    redis.launch(added, 'redis-server', [...OPEN, `replicaof 127.0.0.1 ${portOf(primary)}`])
    const main = page.getByRole('main')
    await expect(main).toContainText(/First copy\s*[\d.]+ [kKM]i?B/, { timeout: 30_000 })
    await expect(main).toContainText('Healthy')
    await main.getByText('Joining', { exact: true }).first().click()
    await page.screenshot({ path: screenshotPath('joining') })
    const address = page.url()
    await chooseLanguage(page, 'zh-CN')
    await page.evaluate((url) => location.assign(url), address)
    await expect(main).toContainText('首次复制')
  } finally {
    await redis.close()
  }
})
