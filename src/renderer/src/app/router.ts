import { createRouter, createWebHashHistory, type Router, type RouteRecordRaw } from 'vue-router'
import { SECTION_TITLES } from '../composables/labels/navigation'
import { SECTIONS } from '../composables/navigation/pages'
import Home from './Home.vue'
import { CLUSTER_PAGES, FEATURE_ROUTES, SECTION_PAGES } from './pages'

const routes: readonly RouteRecordRaw[] = [
  { path: '/', name: 'overview', component: Home },
  ...FEATURE_ROUTES,
  ...SECTIONS.map((section): RouteRecordRaw => ({
    path: `/${section}`,
    component: () => import('./shell/SectionLayout.vue'),
    props: { section },
    meta: { title: SECTION_TITLES[section] },
    children: SECTION_PAGES.filter((page) => page.section === section).map(
      ({ name, path, component, audience, noTime, hasClusterFilter }) => ({
        name,
        path,
        component,
        meta: {
          ...(audience && { isForAdmins: true }),
          ...((noTime || section === 'settings') && { noTime: true }),
          ...(hasClusterFilter && { ownAddress: true }),
        },
      }),
    ),
  })),
  {
    path: '/clusters/:clusterId',
    component: () => import('./shell/ClusterLayout.vue'),
    props: true,
    children: [
      { path: '', redirect: (to) => ({ name: 'topology', params: to.params }) },
      ...CLUSTER_PAGES.map(({ name, path = name, component, hasMemberFilter }): RouteRecordRaw => ({
        path,
        name,
        component,
        props: true,
        meta: { ...(path.startsWith('settings') && { noTime: true }), ...(hasMemberFilter && { ownAddress: true }) },
      })),
    ],
  },
  { path: '/:rest(.*)*', redirect: '/' },
]

export function createAppRouter(): Router {
  return createRouter({ history: createWebHashHistory(), routes })
}
