import { connect } from 'node:net'
import { freePorts } from '../integration/support/ports'
import { startProxyReaper } from '../integration/support/proxy-reaper'
import { expect, test } from './support'
import { accessibilityOf, inBothThemes, search } from './support/story'

test.use({ firstCluster: true })

test(
  'two routes form a mesh, and a rule denies its caller',
  { tag: '@pictures' },
  async ({ quorate: { page, dataDirectory } }) => {
    const reap = startProxyReaper(dataDirectory)
    const [served = 0, called = 0] = await freePorts(2)
    await search(page, 'Services')
    await page.getByRole('checkbox', { name: /^Show unused sections/ }).check()
    await expect(page.getByRole('main')).toContainText('voters agree')
    const [routes, mesh, dialog] = [page.getByTestId('routes'), page.getByTestId('mesh'), page.getByRole('dialog')]
    const submit = async (fields: Record<string, string>): Promise<void> => {
      for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label, { exact: true }).fill(text)
      await page.keyboard.press('Enter')
      await expect(dialog).toHaveCount(0)
    }
    const addRoute = async (role: string, fields: Record<string, string>): Promise<void> => {
      await routes.getByRole('button', { name: 'Add a route' }).press('Enter')
      await dialog.getByRole('combobox', { name: 'Mesh' }).selectOption({ label: role })
      await submit(fields)
    }
    await addRoute('Accept only callers in the mesh', { 'Listens on': String(served), 'Its own identity': 'store' })
    await addRoute('Call through the mesh', {
      'The identity that it calls': 'store',
      'Listens on': String(called),
      'Its own identity': 'shop',
    })
    await expect(routes).toContainText(/serves as store.*calls as shop/)

    await mesh.getByRole('button', { name: 'Add a rule' }).press('Enter')
    await submit({ Caller: '*', Callee: 'store' })
    connect(called, '127.0.0.1')
      .on('error', () => undefined)
      .resume()
    const calls = mesh.getByRole('table', { name: 'Who calls whom' })
    await expect(calls.getByRole('cell')).toHaveText(['shop', 'store', 'Denied', '0', '0', /^[1-9]/, '0'])
    await mesh.scrollIntoViewIfNeeded()
    await inBothThemes(page, 'mesh')
    expect((await accessibilityOf(page)).violations).toEqual([])

    await mesh.getByRole('button', { name: 'Remove the rule from * to store' }).press('Enter')
    await page.getByRole('button', { name: 'Remove', exact: true }).press('Enter')
    await expect(calls).toContainText('Allowed')
    await reap()
  },
)
