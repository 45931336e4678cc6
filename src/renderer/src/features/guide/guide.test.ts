import { mount } from '@vue/test-utils'
import { lexer } from 'marked'
import { expect, it } from 'vitest'
import { createMemoryHistory, createRouter } from 'vue-router'
import { headingIndexOf, loadContents, loadPage, loadSections, resolveLink } from './manual'
import { MarkdownContent } from './MarkdownContent'

it.each([
  ['attach', 'privileges.md#etcd', { page: 'privileges', hash: '#etcd' }],
  ['attach', '#patroni', { page: 'attach', hash: '#patroni' }],
  ['attach', '../reference/engines/etcd.md', { page: 'reference/engines/etcd', hash: '' }],
  ['reference/engines/etcd', '../../guide/privileges.md', { page: 'privileges', hash: '' }],
  ['reference/json', '../internals/architecture.md', null],
  ['attach', 'https://example.org/guide/attach.md', null],
])('resolves a link from %s to %s', (page, href, link) => expect(resolveLink(page, href)).toEqual(link))

it('bundles every page of the contents, and no other file', async () => {
  const contents = (await loadContents()).flatMap(({ entries }) => entries)
  expect(contents).toContainEqual({ page: 'first-ten-minutes', title: 'First ten minutes' })
  for (const { page } of contents) expect((await loadPage(page))?.[0], page).toMatchObject({ type: 'heading' })
  expect(await loadPage('../../README')).toBeNull()
})

it('groups the same pages in both languages, each once', async () => {
  const pagesIn = async (language: string): Promise<string[][]> =>
    (await loadContents(language)).map(({ entries }) => entries.map(({ page }) => page))
  const groups = await pagesIn('en')
  expect(groups).toContainEqual(['diagnose', 'respond', 'repair'])
  expect(groups.flat()).toEqual([...new Set(groups.flat())])
  expect(await pagesIn('zh-CN')).toEqual(groups)
})

it('renders text literally, links pages, and drops HTML', () => {
  const router = createRouter({
    history: createMemoryHistory(),
    routes: [{ path: '/:page(.*)?', name: 'guide', component: {} }],
  })
  const tokens = lexer("Run `a > b && c`, don't wait. <img src=x> [Alerts](alerts.md#tune) [Code](../../src)")
  const paragraph = mount(MarkdownContent, { props: { tokens, page: 'attach' }, global: { plugins: [router] } })
  expect(paragraph.text()).toBe("Run a > b && c, don't wait.  Alerts Code")
  expect(paragraph.findAll('a').map((link) => link.attributes('href'))).toEqual(['/alerts#tune'])
  expect(paragraph.find('img').exists()).toBe(false)
})

it('links and searches the Chinese pages, and finds a heading by its anchor in either language', async () => {
  expect(resolveLink('attach', 'alerts.md#调整规则', 'zh-CN')).toEqual({ page: 'alerts', hash: '#调整规则' })
  expect(resolveLink('attach', '../../reference/json.md', 'zh-CN')?.page).toBe('reference/json')
  expect(await loadPage('reference/json', 'zh-CN')).not.toBeNull()
  expect((await loadSections('zh-CN')).map(({ title }) => title)).toContain('配置告警 › 调整规则')
  for (const hash of ['#调整规则', '#tune-the-rules']) expect(await headingIndexOf('alerts', hash)).toBe(3)
})
