/** Adds the scenarios to the command palette. They are loaded when it first opens. */
import { shallowRef, watch, type Ref } from 'vue'
import { useRouter } from 'vue-router'
import type { Scenario } from '#managed/theory'
import { useCommands } from '../../composables'
import { tr, translate } from '../../ui/i18n'

export function useScenarioCommands(isPaletteOpen: Ref<boolean>): void {
  const router = useRouter()
  const scenarios = shallowRef<readonly Scenario[]>([])
  watch(
    isPaletteOpen,
    async () => {
      await import('#managed/theory/chinese')
      scenarios.value = (await import('#managed/theory/catalogue')).SCENARIOS
    },
    { once: true },
  )
  useCommands(() =>
    scenarios.value.map(({ id, title }) => ({
      id: `theory.${id}`,
      text: translate(title),
      group: tr`Theory`,
      words: id,
      ranksLast: true,
      run: () => void router.push(`/theory/${id}`),
    })),
  )
}
