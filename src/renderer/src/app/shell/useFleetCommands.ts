import { shallowRef, watch, type Ref } from 'vue'
import { useRoute, useRouter, type RouteLocationRaw } from 'vue-router'
import type { ClusterInfo } from '#contract/clusters'
import { fullNameOf } from '#contract/sites'
import { t } from '#core/base'
import { sshHostOf } from '#core/observe'
import {
  useAccess,
  useClusters,
  useCommands,
  useConsole,
  useHosts,
  useMoments,
  useOperations,
  type Command,
} from '../../composables'
import { memberWords, pageWords } from '../../composables/commands/search'
import { PAGE_VIEW_LABELS } from '../../composables/labels/navigation'
import { useMemberViews } from '../../composables/navigation/member-views'
import { tr, translate } from '../../ui/i18n'
import { useIncidentCommands } from './useIncidentCommands'

/** By route, the labels of the pages that every cluster has. */
const PAGES = {
  health: t`Health`,
  metrics: t`All metrics`,
  replication: t`Replication`,
  readiness: t`Readiness`,
  operations: t`Operations`,
  audit: t`Audit log`,
  'cluster-settings': t`Settings`,
}

const byEngine = (clusters: readonly ClusterInfo[]): Iterable<ClusterInfo[]> =>
  Map.groupBy(clusters, ({ engine, site }) => `${engine} ${site}`).values()

/** Adds the fleet's open incidents, members, hosts, tabs, verbs and parameters to the palette when it opens. */
export function useFleetCommands(isPaletteOpen: Ref<boolean>): void {
  const access = useAccess()
  const client = useConsole()
  const clusters = useClusters()
  const hosts = useHosts()
  const moments = useMoments()
  const operations = useOperations()
  const route = useRoute()
  const router = useRouter()
  const memberViewsOf = useMemberViews()
  const incidentCommands = useIncidentCommands()
  const goTo = (to: RouteLocationRaw) => (): void => void router.push(to)
  /** The open cluster lists its own pages and verbs. */
  const isOpen = ({ id }: ClusterInfo): boolean => id === route.params['clusterId']

  function placesOf(cluster: ClusterInfo): Command[] {
    const group = fullNameOf(cluster)
    const params = { clusterId: cluster.id }
    const memberViews = memberViewsOf(cluster.id).map((name) => [name, PAGE_VIEW_LABELS[name]] as const)
    const views = isOpen(cluster) ? [] : [...Object.entries(PAGES), ...memberViews]
    const query = { cluster: cluster.id }
    const pages = [
      ...views.map(([name, label]) => [name, label, { name, params }] as const),
      [
        'operation-settings',
        t`Permissions and logins`,
        { name: 'cluster-settings', params, query: { section: 'permissions' } },
      ],
      ['rules', t`Alert rules`, { name: 'all-rules', query }],
      ['silences', t`Silences`, { name: 'all-silences', query }],
    ] as const
    return [
      ...moments
        .membersOf(cluster.id)
        .map((member) => ({
          id: `member.${cluster.id}.${member.nodeId}`,
          text: [...new Set([member.name, member.addresses[0]])].filter(Boolean).join(' · '),
          group,
          words: memberWords(member),
          run: goTo({ name: 'topology', params, query: { member: member.nodeId } }),
        })),
      ...pages.map(([name, label, to]) => ({
        id: `page.${name}.${cluster.id}`,
        text: translate(label),
        group,
        words: pageWords(name),
        run: goTo(to),
      })),
    ]
  }

  /** Clusters of one engine have the same verbs, so one is asked. The dialog says if a cluster does not offer one. */
  async function verbsOf(alike: readonly ClusterInfo[]): Promise<Command[]> {
    const listed = await client.call('operations.verbs', { clusterId: alike[0]?.id ?? '' })
    const verbs = listed.ok ? listed.value : []
    return alike.flatMap((cluster) =>
      (isOpen(cluster) ? [] : verbs).map(({ id, title, risk }) => ({
        id: `verb.${id}.${cluster.id}`,
        text: `${translate(title)}…`,
        group: fullNameOf(cluster),
        words: id,
        danger: risk === 'can-lose-data',
        run: () => operations.plan(cluster.id, id),
      })),
    )
  }

  /** Clusters of one engine have much the same parameters, so the first that has been read speaks for all. */
  async function parametersOf(alike: readonly ClusterInfo[]): Promise<Command[]> {
    for (const { id: clusterId } of alike) {
      const listed = await client.call('readiness.parameterNames', { clusterId })
      if (!listed.ok || listed.value.length === 0) continue
      return alike.flatMap((cluster) => {
        const group = `${tr`Parameters`} · ${fullNameOf(cluster)}`
        return listed.value.map(({ name }) => ({
          id: `parameter.${cluster.id}.${name}`,
          text: name,
          group,
          isOneOfMany: true,
          run: goTo({ name: 'parameters', params: { clusterId: cluster.id }, query: { parameter: name } }),
        }))
      })
    }
    return []
  }

  async function hostsOfFleet(): Promise<Command[]> {
    const members = await client.call('hosts.members', {})
    const names = [
      ...(members.ok ? members.value.map(({ host }) => host) : []),
      ...hosts.ways.map(({ name }) => sshHostOf(name)),
    ]
    return [...new Set(names)].map((host) => ({
      id: `host.${host}`,
      text: host,
      group: tr`Hosts`,
      run: goTo({ name: 'hosts', query: { host } }),
    }))
  }

  const commands = shallowRef<readonly Command[]>([])
  watch(
    isPaletteOpen,
    (isShown, _before, onClose) => {
      commands.value = []
      if (!isShown) return
      let isCurrent = true
      onClose(() => (isCurrent = false))
      function add(found: readonly Command[]): void {
        if (isCurrent) commands.value = [...commands.value, ...found.map((each) => ({ ...each, needsQuery: true }))]
      }
      const all = (clusters.list ?? []).toSorted((one, other) => Number(isOpen(other)) - Number(isOpen(one)))
      add(all.flatMap(placesOf))
      for (const found of incidentCommands()) void found.then(add)
      void hostsOfFleet().then(add)
      for (const alike of byEngine(all.filter(({ id }) => access.can('operate', id)))) void verbsOf(alike).then(add)
      for (const alike of byEngine(all.filter(({ isManaged }) => !isManaged))) void parametersOf(alike).then(add)
    },
    { immediate: true },
  )
  useCommands(commands)
}
