import { describe, expect, it } from 'vitest'
import { createMemoryHistory, createRouter, type RouteLocationNormalizedLoaded, type RouteRecordRaw } from 'vue-router'
import { createAppRouter } from './router'

const withoutPages = (routes: readonly RouteRecordRaw[]): RouteRecordRaw[] =>
  routes.map(
    (route) =>
      ({
        ...route,
        ...(route.component && { component: {} }),
        ...(route.children && { children: withoutPages(route.children) }),
      }) as RouteRecordRaw,
  )

async function open(address: string): Promise<RouteLocationNormalizedLoaded> {
  const router = createRouter({
    history: createMemoryHistory(),
    routes: withoutPages(createAppRouter().options.routes),
  })
  await router.push(address)
  return router.currentRoute.value
}

const QUERY = '?group=a.1&link=quorate://theory/cap'
const PAGES = [
  'topology',
  'shards',
  'transactions',
  'groups',
  'health',
  'consensus',
  'replication',
  'conflicts',
  'incidents',
  'readiness',
  'lab',
]

describe('published addresses', () => {
  it.each([
    ['/', 'overview', '/'],
    ['/clusters/c/settings/members', 'members', '/clusters/c/settings/members'],
    ['/theory/cap', 'theory', '/theory/cap'],
    ['/settings/system', 'system', '/settings/system'],
    ['/incidents/rules', 'all-rules', '/incidents/rules'],
    ['/incidents/silences', 'all-silences', '/incidents/silences'],
    ['/incidents/receivers', 'receivers', '/incidents/receivers'],
    ['/functions', 'functions', '/functions'],
    ['/settings/sites', 'sites', '/settings/sites'],
    ['/clusters/c/alerts', 'incidents', '/clusters/c/incidents'],
    ['/clusters/c/incidents/c-1-2', 'incident', '/clusters/c/incidents/c-1-2'],
    ['/clusters/c/health/metrics', 'metrics', '/clusters/c/health/metrics'],
    ...['sessions', 'logs', 'parameters'].map((name) => [
      `/clusters/c/health/${name}`,
      name,
      `/clusters/c/health/${name}`,
    ]),
    ['/clusters/c', 'topology', '/clusters/c/topology'],
    ...['create', 'attach', 'log-files', 'adopt', 'hosts', 'settings', 'simulator', 'theory'].map((name) => [
      `/${name}`,
      name,
      `/${name}`,
    ]),
    ['/clusters/eu~c/credentials', 'credentials', '/clusters/eu~c/credentials'],
    ...PAGES.map((name) => [`/clusters/c/${name}`, name, `/clusters/c/${name}`]),
  ])('%s opens %s with its query', async (address, name, path) =>
    expect(await open(`${address}${QUERY}`)).toMatchObject({
      name,
      path,
      query: { group: 'a.1', link: 'quorate://theory/cap' },
    }),
  )

  it('a receiver’s link to an incident opens its page', async () =>
    expect((await open('/clusters/c/alerts?incident=c%2F7&silence')).fullPath).toBe(
      '/clusters/c/incidents/c%2F7?silence',
    ))

  it('an unknown one opens the overview', async () => expect((await open('/no/such/page')).name).toBe('overview'))
})
