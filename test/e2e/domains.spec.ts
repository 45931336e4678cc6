/** The members of a real etcd are placed by command and in the window, and both tell what the loss of a zone does. */
import { EtcdTestCluster, etcdInstalled } from '../integration/support/etcd-cluster'
import { expect, test } from './support'
import { command } from './support/command'
import { accessibilityOf, inBothThemes, leaderOf, openCluster, QUORATE, search, sentence } from './support/story'

test('two of three members share a zone @variant', async ({ quorate }) => {
  test.skip(!etcdInstalled())
  const { page } = quorate
  const impact = (...names: string[]) =>
    command(quorate, 'impact', ...names).then(
      (stdout) => ({ code: 0, stdout }),
      (error: unknown) => error as { code: number; stdout: string },
    )
  const etcd = await EtcdTestCluster.start()
  try {
    await command(quorate, 'cluster', 'attach', `etcd://${etcd.endpoints.join()}`, 'orders')
    await openCluster(page, 'orders')
    await expect(sentence(page)).toHaveText(QUORATE)
    const leader = await leaderOf(page)
    const { members } = JSON.parse(await command(quorate, 'cluster', 'place', 'orders', '--json')) as {
      members: { name: string }[]
    }
    const [second = '', third = ''] = members.flatMap(({ name }) => (name === leader ? [] : [name]))
    await command(quorate, 'cluster', 'place', 'orders', second, '--host', 'db2', '--zone', 'eu-1a')
    expect(await impact('eu-1a')).toMatchObject({ code: 1, stdout: expect.stringContaining('have no known location') })
    await command(quorate, 'cluster', 'place', 'orders', third, '--host', 'db3', '--zone', 'eu-1a')
    await expect(sentence(page)).toContainText('Can lose 1 member, but losing zone eu-1a stops writes.')

    await search(page, 'Member locations')
    await page.getByLabel(`Host: ${leader}`).fill('db1')
    await page.getByLabel(`Zone: ${leader}`).fill('eu-1b')
    await page.keyboard.press('Enter')
    await inBothThemes(page, 'domains-locations')
    await page.keyboard.press('Escape')
    await openCluster(page, 'orders')
    await expect(page.getByRole('main').getByText('eu-1b', { exact: true })).toBeVisible()
    await inBothThemes(page, 'domains-topology')
    expect(await impact('eu-1b')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('plan orders switchover --to'),
    })
    expect(await impact('eu-1a')).toMatchObject({ code: 4 })
    expect(await impact('db1', 'nowhere')).toMatchObject({ code: 2 })

    await page.getByRole('link', { name: 'Hosts' }).click()
    await expect(page.getByRole('row', { name: /^eu-1a/ })).toContainText('Stops writes')
    await page.getByRole('checkbox', { name: 'db1' }).press('Space')
    await expect(page.getByRole('button', { name: /^Plan a switchover to/ })).toBeVisible()
    await inBothThemes(page, 'domains-hosts')
    expect((await accessibilityOf(page)).violations).toEqual([])

    await etcd.kill(third)
    await expect(page.getByRole('article')).toContainText('Too few members would be left for a quorum.', {
      timeout: 20_000,
    })
    expect(await impact('db3')).toMatchObject({ code: 0 })
  } finally {
    await etcd.close()
  }
})
