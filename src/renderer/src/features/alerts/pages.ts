import type { RouteLocationGeneric, RouteLocationRaw } from 'vue-router'
import { t } from '#core/base'
import type { FeaturePages } from '../../composables'

/** Published links name an incident by `?incident=ID`. */
const linkedIncident = ({
  params,
  query: { incident, ...query },
}: Pick<RouteLocationGeneric, 'params' | 'query'>): RouteLocationRaw | undefined =>
  typeof incident === 'string' && incident !== ''
    ? { name: 'incident', params: { ...params, incidentId: incident }, query }
    : undefined

/** Alerts and events had pages of their own. */
const toEvents = ({ params, query }: RouteLocationGeneric): RouteLocationRaw => ({
  name: 'clusterId' in params ? 'incidents' : 'all-incidents',
  query: { ...query, show: 'events' },
})

/** Each cluster had its own pages of rules and silences. */
const toFiltered =
  (path: string) =>
  ({ params, query }: RouteLocationGeneric): RouteLocationRaw => ({
    path,
    query: { ...query, cluster: params['clusterId'] },
  })

export default {
  routes: [
    {
      path: '/log-files',
      name: 'log-files',
      component: () => import('./log-files/Page.vue'),
      meta: { title: t`Diagnose log files`, ownTime: true },
    },
    ...[
      '/incidents/alerts',
      '/incidents/events',
      '/clusters/:clusterId/incidents/alerts',
      '/clusters/:clusterId/events',
    ].map((path) => ({ path, redirect: toEvents })),
    // Receivers link here.
    {
      path: '/clusters/:clusterId/alerts',
      name: 'alerts',
      redirect: (to) => linkedIncident(to) ?? { name: 'incidents' },
    },
    { path: '/clusters/:clusterId/settings/rules', name: 'rules', redirect: toFiltered('/incidents/rules') },
    { path: '/clusters/:clusterId/silences', name: 'silences', redirect: toFiltered('/incidents/silences') },
  ],
  sectionPages: [
    {
      section: 'incidents',
      name: 'all-incidents',
      label: t`Incidents`,
      path: '',
      order: 10,
      component: () => import('./Page.vue'),
    },
    {
      section: 'incidents',
      name: 'all-rules',
      label: t`Rules`,
      path: 'rules',
      order: 40,
      component: () => import('./RuleTable.vue'),
      hasClusterFilter: true,
    },
    {
      section: 'incidents',
      name: 'all-silences',
      label: t`Silences`,
      path: 'silences',
      order: 50,
      component: () => import('./SilencesPage.vue'),
      hasClusterFilter: true,
    },
  ],
  clusterPages: [
    {
      name: 'incidents',
      label: t`Incidents`,
      isRecorded: true,
      order: 50,
      component: () => import('./Page.vue'),
      beforeEnter: linkedIncident,
      badge: ({ openIncidents }) => openIncidents,
    },
    {
      name: 'incident',
      label: t`Incidents`,
      isRecorded: true,
      path: 'incidents/:incidentId',
      detailOf: 'incidents',
      order: 51,
      component: () => import('./incident/Page.vue'),
    },
  ],
} satisfies FeaturePages
