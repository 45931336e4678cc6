import { shallowRef, watch, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { fullNameOf } from '#contract/sites'
import { useClusters, useCommands, type Command } from '../../composables'
import { memberWords } from '../../composables/commands/search'
import { useMoments } from '../../composables/moments/moments'

/** Adds members and their hosts to the palette, as they were when it opened, so that no result moves. */
export function useFleetCommands(isPaletteOpen: Ref<boolean>): void {
  const [{ t }, router, clusters, moments] = [useI18n(), useRouter(), useClusters(), useMoments()]

  function list(): Command[] {
    const members = (clusters.list ?? []).flatMap((cluster) =>
      (moments.liveMoment(cluster.id)?.observations ?? []).map((member) => ({ cluster, member })),
    )
    const hosts = new Set(members.flatMap(({ member }) => member.location?.host ?? []))
    return [
      ...members.map(({ cluster, member }) => ({
        id: `member.${cluster.id}.${member.nodeId}`,
        text: [...new Set([member.name, member.clientAddress ?? member.source.endpoint])].filter(Boolean).join(' · '),
        group: fullNameOf(cluster),
        words: memberWords(member),
        run: () =>
          void router.push({ name: 'topology', params: { clusterId: cluster.id }, query: { member: member.nodeId } }),
      })),
      ...[...hosts].map((host) => ({
        id: `host.${host}`,
        text: host,
        group: t('shell.rail.hosts'),
        run: () => void router.push({ name: 'hosts' }),
      })),
    ].map((each) => ({ ...each, needsQuery: true }))
  }

  const commands = shallowRef<readonly Command[]>([])
  watch(isPaletteOpen, (isOpen) => (commands.value = isOpen ? list() : []), { immediate: true })
  useCommands(commands)
}
