import type { RouteRecordRaw } from 'vue-router'
import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

/** Pages of earlier releases, and the page and section that each has become. They kept their other headings. */
const FORMER_PAGES = [
  ['backup', 'upgrade', '#back-up-quorate'],
  ['changes', 'operations', '#change-settings-and-replicas'],
  ['cloudnativepg', 'kubernetes', '#watch-cloudnativepg'],
  ['containers', 'service', '#run-in-a-container'],
  ['desktop', 'install', '#keep-the-app-running'],
  ['drill', 'readiness', '#run-a-failover-drill'],
  ['fleet', 'high-availability', '#watch-a-large-fleet'],
  ['recordings', 'respond', '#share-and-replay-an-incident'],
  ['recovery', 'managed-clusters', '#recover-a-managed-cluster'],
  ['scripts', 'terminal', '#check-from-a-script'],
  ['team', 'service', '#share-a-server'],
] as const

export default {
  routes: [
    ...FORMER_PAGES.map(([former, page, section]): RouteRecordRaw => ({
      path: `/guide/${former}`,
      redirect: ({ hash }) => ({ name: 'guide', params: { page }, hash: hash || section }),
    })),
    {
      path: '/guide/:page(.*)?',
      name: 'guide',
      component: () => import('./Page.vue'),
      props: true,
      meta: { title: t`Guide`, noTime: true },
    },
  ],
} satisfies FeaturePages
