import { describe, expect, it } from 'vitest'
import { createMemoryHistory, createRouter, type RouteLocationNormalizedLoaded, type RouteRecordRaw } from 'vue-router'
import { CLUSTER_PAGES } from './pages'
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

const QUERY = '?group=a.1&incident=7&link=quorate://theory/cap'
const PAGES = [
  'topology',
  'shards',
  'transactions',
  'groups',
  'health',
  'consensus',
  'replication',
  'conflicts',
  'alerts',
  'events',
  'lab',
]

describe('published addresses', () => {
  it.each([
    ['/', 'overview', '/'],
    ['/take-up', 'adopt', '/adopt'],
    ['/learn', 'theory', '/theory'],
    ['/theory/cap', 'theory', '/theory/cap'],
    ['/settings/receivers', 'settings', '/settings/receivers'],
    ['/clusters/c', 'topology', '/clusters/c/topology'],
    ...['welcome', 'attach', 'adopt', 'hosts', 'settings', 'simulator', 'theory'].map((name) => [
      `/${name}`,
      name,
      `/${name}`,
    ]),
    ...[...PAGES, 'credentials'].map((name) => [`/clusters/c/${name}`, name, `/clusters/c/${name}`]),
  ])('%s opens %s with its query', async (address, name, path) =>
    expect(await open(`${address}${QUERY}`)).toMatchObject({
      name,
      path,
      query: { group: 'a.1', incident: '7', link: 'quorate://theory/cap' },
    }),
  )

  it('an unknown one opens the overview', async () => expect((await open('/no/such/page')).name).toBe('overview'))
})

it('a cluster to which every page applies has seven tabs', () =>
  expect([...new Set(CLUSTER_PAGES.map(({ name, tab = name }) => tab))]).toEqual([
    'topology',
    'shards',
    'health',
    'replication',
    'alerts',
    'readiness',
    'lab',
    'operations',
  ]))
