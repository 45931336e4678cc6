import { freePorts } from '../integration/support/ports'
import { startProxyReaper } from '../integration/support/proxy-reaper'
import { expect, test } from './support'
import { accessibilityOf, chooseLanguage, inBothThemes, search } from './support/story'

test.use({ firstCluster: true })

test('a route is added by keyboard, shown with its target, and removed', async ({
  quorate: { page, dataDirectory },
}) => {
  const reap = startProxyReaper(dataDirectory)
  const [port = 0] = await freePorts(1)
  await search(page, 'Services')
  await page.getByRole('checkbox', { name: /^Show unused sections/ }).check()
  await expect(page.getByRole('main')).toContainText('voters agree')
  const panel = page.getByTestId('routes')
  await panel.getByRole('button', { name: 'Add a route' }).press('Enter')
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Listens on').fill('db1:1')
  await page.keyboard.press('Enter')
  await expect(dialog).toContainText('Enter a port, or an IP address with a port.')
  await inBothThemes(page, 'route-form')
  await dialog.getByLabel('Listens on').fill(String(port))
  await page.keyboard.press('Enter')
  await expect(panel.getByRole('listitem')).toContainText(/primary of Local cluster.*Serving.*n\d is the leader.*100 %/)
  await inBothThemes(page, 'routes')
  expect((await accessibilityOf(page)).violations).toEqual([])

  await page.getByRole('slider', { name: 'Selected time' }).press('ArrowLeft')
  await expect(panel.getByRole('listitem')).not.toContainText('Serving')
  await inBothThemes(page, 'routes-past')
  await page.keyboard.press('End')

  await chooseLanguage(page, 'zh-CN')
  await page.getByRole('link', { name: '服务', exact: true }).click()
  await expect(panel.getByRole('listitem')).toContainText('服务中')
  await inBothThemes(page, 'routes-zh-CN')
  await panel.getByRole('button', { name: '移除: local-cluster-primary' }).press('Enter')
  await page.getByRole('button', { name: '移除', exact: true }).press('Enter')
  await expect(panel.getByRole('listitem')).toHaveCount(0)
  await reap()
})
