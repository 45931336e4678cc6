import { createRouter, createWebHashHistory, type Router, type RouteRecordRaw } from 'vue-router'
import { CLUSTER_PAGES, FEATURE_ROUTES } from './pages'

const routes: readonly RouteRecordRaw[] = [
  { path: '/', name: 'overview', component: () => import('./Home.vue') },
  ...FEATURE_ROUTES,
  {
    path: '/clusters/:clusterId',
    component: () => import('./shell/ClusterLayout.vue'),
    props: true,
    children: [
      { path: '', redirect: (to) => ({ name: 'topology', params: to.params }) },
      ...CLUSTER_PAGES.map(({ name, component }): RouteRecordRaw => ({ path: name, name, component, props: true })),
    ],
  },
  { path: '/:rest(.*)*', redirect: '/' },
]

export function createAppRouter(): Router {
  return createRouter({ history: createWebHashHistory(), routes })
}
