import { computed } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { fullNameOf } from '#contract/sites'
import {
  useAccess,
  TIME_LIMITS,
  useClusters,
  useCommands,
  useKeys,
  useSystem,
  useTime,
  useToasts,
  type Command,
  type KeyBinding,
} from '../../composables'
import { usePlayer } from '../../composables/recordings/player'
import { hasTimeBar } from '../../composables/time/address'
import { clusterWords, pageWords } from '../../composables/commands/search'
import type { Settings } from '#contract/system'
import { SECTION_TITLES } from '../../composables/labels/navigation'
import { LANGUAGE_LABELS } from '../../composables/labels/languages'
import { THEME_LABELS } from '../../composables/labels/settings'
import { labelIn, tr } from '../../ui/i18n'
import { useClusterTabs } from './useClusterTabs'
import { useRail } from './useRail'
import { useSectionTabs } from './useSectionTabs'

/** Number of clusters that get a Mod+digit shortcut. */
const NUMBERED_MAX = 9

export function useShellCommands(open: { readonly openPalette: () => void; readonly openKeys: () => void }): void {
  const access = useAccess()
  const router = useRouter()
  const route = useRoute()
  const clusters = useClusters()
  const system = useSystem()
  const time = useTime()
  const player = usePlayer()
  const toasts = useToasts()
  const list = computed(() => clusters.list ?? [])
  const clusterId = computed(() => String(route.params['clusterId'] ?? ''))
  const lacksTimeBar = computed(() => !hasTimeBar(route))
  const go = (name: string, id?: string): void =>
    void router.push(id === undefined ? { name } : { name, params: { clusterId: id } })
  const openGuide = (): void => void router.push('/guide')
  const set = async (part: Partial<Settings>): Promise<void> => {
    const result = await system.change(part)
    if (!result.ok) toasts.fail(tr`Could not save the setting`, result.error)
  }
  const tabs = useClusterTabs(() => clusterId.value)
  const sectionTabs = useSectionTabs()
  const rail = useRail()

  useKeys(
    () => tr`Window`,
    (): KeyBinding[] => [
      { keys: 'Mod+Shift+P', text: tr`Commands`, everywhere: true, run: open.openPalette },
      { keys: 'Mod+K', text: '', everywhere: true, run: open.openPalette },
      { keys: '?', text: tr`This list`, run: open.openKeys },
      { keys: 'Mod+1', shown: 'Mod+1–9', text: tr`Cluster 1 to 9`, shownOnly: true, run: () => undefined },
      { keys: '1', shown: '1–9', text: tr`Go to cluster tab 1–9`, shownOnly: true, run: () => undefined },
      { keys: '/', text: tr`Filter`, run: focusFilter },
      { keys: 'Mod+,', text: tr`Settings`, run: () => go('settings') },
      { keys: 'G', text: tr`Overview`, run: () => go('overview') },
      { keys: 'Mod+B', text: tr`Expand or collapse the sidebar`, everywhere: true, run: rail.toggle },
      { keys: 'F1', text: tr`Guide`, run: openGuide },
      { keys: 'Escape', text: tr`Close or clear`, shownOnly: true, run: () => undefined },
    ],
  )
  // Hidden from the shortcuts dialog, which has one entry for all nine.
  useKeys('', (): KeyBinding[] => [
    ...list.value
      .slice(0, NUMBERED_MAX)
      .map((cluster, at) => ({ keys: `Mod+${at + 1}`, text: '', run: () => go('topology', cluster.id) })),
    ...tabs.value.map(({ to }, at) => ({ keys: `${(at + 1) % 10}`, text: '', run: () => void router.push(to) })),
  ])
  useKeys(
    () => tr`Time bar`,
    (): KeyBinding[] =>
      lacksTimeBar.value
        ? []
        : [
            { keys: 'Space', text: tr`Pause or play`, run: () => time.togglePause() },
            {
              keys: 'ArrowLeft',
              shown: 'ArrowLeft ArrowRight',
              text: tr`Go back or forward 1 second`,
              run: () => time.step(-TIME_LIMITS.stepMs),
            },
            {
              keys: 'Shift+ArrowLeft',
              shown: 'Shift+ArrowLeft Shift+ArrowRight',
              text: tr`Go back or forward 30 seconds`,
              run: () => time.step(-TIME_LIMITS.longStepMs),
            },
            { keys: 'L', shown: 'L End', text: tr`Live`, run: () => time.goLive() },
          ],
  )
  useKeys('', (): KeyBinding[] =>
    lacksTimeBar.value
      ? []
      : [
          { keys: 'ArrowRight', text: '', run: () => time.isLive || time.step(TIME_LIMITS.stepMs) },
          { keys: 'Shift+ArrowRight', text: '', run: () => time.isLive || time.step(TIME_LIMITS.longStepMs) },
          { keys: 'End', text: '', run: () => time.goLive() },
        ],
  )

  useCommands((): Command[] => {
    const goTo = tr`Go to`
    const action = tr.context('shell')`Action`
    const learn = tr`Learn`
    return [
      ...tabs.value.flatMap((tab, at) =>
        tab.views.map(({ name, text, to }) => ({
          id: `page.${name}`,
          text: name === tab.name ? tab.text : text,
          group: clusters.byId(clusterId.value)?.name ?? goTo,
          words: `${tab.text} ${pageWords(name)}`,
          ...(name === tab.name && { keys: `${(at + 1) % 10}` }),
          run: () => void router.push(to),
        })),
      ),
      ...list.value.map((cluster, at) => ({
        id: `cluster.${cluster.id}`,
        text: fullNameOf(cluster),
        group: goTo,
        words: clusterWords(cluster),
        ...(at < NUMBERED_MAX ? { keys: `Mod+${at + 1}` } : {}),
        run: () => go('topology', cluster.id),
      })),
      { id: 'go.overview', text: tr`Overview`, group: goTo, keys: 'G', run: () => go('overview') },
      { id: 'go.hosts', text: tr`Hosts`, group: goTo, words: pageWords('hosts'), run: () => go('hosts') },
      {
        id: 'go.locations',
        text: tr`Member locations`,
        group: tr`Hosts`,
        words: pageWords('locations'),
        run: () => void router.push({ name: 'hosts', query: { locations: clusterId.value } }),
      },
      { id: 'go.services', text: tr`Services`, group: goTo, words: pageWords('services'), run: () => go('services') },
      ...sectionTabs.value.map(({ name, text, section }) => ({
        id: `go.${name}`,
        text,
        group: labelIn(SECTION_TITLES, section),
        words: pageWords(name),
        ...(name === 'settings' && { text: tr`Settings`, group: goTo, keys: 'Mod+,' }),
        run: () => go(name),
      })),
      {
        id: 'go.guide',
        text: tr`Guide`,
        group: goTo,
        keys: 'F1',
        words: tr`help manual documentation`,
        run: openGuide,
      },
      ...(access.canAll('admin')
        ? [
            { id: 'add.attach', text: tr`Attach a cluster`, group: action, run: () => go('attach') },
            { id: 'add.local', text: tr`Create a cluster`, group: action, run: () => go('create') },
            { id: 'add.adopt', text: tr`Adopt a cluster`, group: action, run: () => go('adopt') },
          ]
        : []),
      ...(access.canAll('operate')
        ? [
            { id: 'recording.open', text: tr`Open a recording…`, group: action, run: () => void player.pick() },
            {
              id: 'logs.diagnose',
              text: tr`Diagnose log files…`,
              group: action,
              words: pageWords('log-files'),
              run: () => go('log-files'),
            },
          ]
        : []),
      {
        id: 'rail.toggle',
        text: rail.isExpanded ? tr`Collapse sidebar` : tr`Expand sidebar`,
        group: action,
        keys: 'Mod+B',
        run: rail.toggle,
      },
      time.isLive
        ? {
            id: 'time.hold',
            text: tr`Pause at this time`,
            group: tr`Time bar`,
            ...(lacksTimeBar.value ? {} : { keys: 'Space' }),
            run: () => time.togglePause(),
          }
        : {
            id: 'time.live',
            text: time.recording ? tr`Skip to end` : tr`Go live`,
            group: tr`Time bar`,
            keys: 'L',
            run: () => time.goLive(),
          },
      { id: 'keys', text: tr`Show keyboard shortcuts`, group: action, keys: '?', run: open.openKeys },
      ...(['system', 'light', 'dark'] as const).map((theme) => ({
        id: `theme.${theme}`,
        text: labelIn(THEME_LABELS, theme),
        group: tr`Theme`,
        run: () => void set({ theme }),
      })),
      ...(['en', 'zh-CN'] as const).map((language) => ({
        id: `language.${language}`,
        text: labelIn(LANGUAGE_LABELS, language),
        group: tr`Language`,
        run: () => void set({ language }),
      })),
      { id: 'go.theory', text: tr`Theory`, group: learn, ranksLast: true, run: () => go('theory') },
      { id: 'go.simulator', text: tr`Simulator`, group: learn, ranksLast: true, run: () => go('simulator') },
      ...(router.hasRoute('gallery')
        ? [{ id: 'go.gallery', text: tr`Gallery`, group: goTo, run: () => go('gallery') }]
        : []),
    ]
  })
}

/** Focuses the first search field of the page, if any. */
function focusFilter(): void {
  document.querySelector<HTMLInputElement>('main input[type="search"]')?.focus()
}
