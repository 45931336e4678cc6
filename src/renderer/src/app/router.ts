import { createRouter, createWebHashHistory, type Router, type RouteRecordRaw } from 'vue-router'
import { CLUSTER_PAGES } from './cluster-pages'

const pages = import.meta.glob<{ readonly default: object }>('../features/*/Page.vue')

/** Returns the lazy loader of the page in a feature's folder. */
const page = (feature: string) => {
  const load = pages[`../features/${feature}/Page.vue`]
  return load ?? (() => import('./shell/MissingPage.vue'))
}

declare module 'vue-router' {
  interface RouteMeta {
    /** The page has its own timeline and handles the time shortcuts instead of the time bar. */
    readonly ownTime?: true
    /** The page handles route changes itself and is not remounted when the route changes. */
    readonly ownAddress?: true
  }
}

const routes: RouteRecordRaw[] = [
  { path: '/', name: 'overview', component: () => import('./Home.vue') },
  { path: '/welcome', name: 'welcome', component: page('welcome') },
  { path: '/attach', name: 'attach', component: page('attach') },
  { path: '/clusters/:clusterId/credentials', name: 'credentials', component: page('attach'), props: true },
  { path: '/take-up', name: 'take-up', component: page('take-up') },
  { path: '/hosts', name: 'hosts', component: page('hosts') },
  { path: '/settings', name: 'settings', component: page('settings') },
  { path: '/simulator', name: 'simulator', component: page('simulator'), meta: { ownTime: true } },
  { path: '/theory/:id(.*)?', name: 'theory', component: page('theory'), meta: { ownTime: true, ownAddress: true } },
  {
    path: '/clusters/:clusterId',
    component: () => import('./shell/ClusterLayout.vue'),
    props: true,
    children: [
      { path: '', redirect: (to) => ({ name: 'topology', params: to.params }) },
      ...CLUSTER_PAGES.map((name): RouteRecordRaw => ({ path: name, name, component: page(name), props: true })),
    ],
  },
  { path: '/:rest(.*)*', redirect: '/' },
]
if (import.meta.env.DEV || import.meta.env.MODE === 'gallery')
  routes.unshift({ path: '/gallery', name: 'gallery', component: page('gallery') })

export function createAppRouter(): Router {
  return createRouter({ history: createWebHashHistory(), routes })
}
