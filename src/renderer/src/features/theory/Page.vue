<script setup lang="ts">
/** The theory page: the catalogue of scenarios, or one scenario. */
import { computed, onBeforeUnmount, ref, watch } from 'vue'
import { scenarioOf } from '#managed/theory/catalogue'
import { useKeys } from '../../composables'
import { Notice } from '../../ui'
import ScenarioCatalogue from './ScenarioCatalogue.vue'
import ScenarioView from './ScenarioView.vue'
import ScenarioHeader from './ScenarioHeader.vue'
import { useScenarioRoute } from './useScenarioRoute'
import { usePresentation } from './usePresentation'
import { useResults } from './useResults'
// Loaded in English too: the worker gets each scenario as data, and the search matches both languages.
import '#managed/theory/chinese'
import { tr, translate } from '../../ui/i18n'

const { shared, notes, isFresh, open, choose, change } = useScenarioRoute()
const { slide, place, count, begin, end, move } = usePresentation(({ id }) => choose(id))
const scenario = computed(() => shared.value && scenarioOf(shared.value.id))
/** The card that gets the focus on return to the catalogue. */
const lastId = ref<string | null>(null)
watch(
  scenario,
  (now) => {
    lastId.value = now?.id ?? lastId.value
    if (slide.value && now !== slide.value.scenario) end()
  },
  { immediate: true },
)
onBeforeUnmount(useResults().stop)

useKeys(
  () => tr`Theory`,
  () =>
    slide.value === null
      ? []
      : [
          {
            keys: 'ArrowRight',
            shown: 'ArrowLeft ArrowRight',
            text: tr`Go to the previous or next slide`,
            run: () => move(1),
          },
          { keys: 'Escape', text: tr`End the presentation`, run: end },
        ],
)
useKeys('', () =>
  slide.value === null
    ? []
    : Object.entries({ ArrowLeft: -1, PageUp: -1, PageDown: 1 }).map(([keys, by]) => ({
        keys,
        text: '',
        run: () => move(by),
      })),
)
</script>

<template>
  <div class="theory" :class="{ presenting: slide }">
    <ScenarioHeader
      v-if="scenario && shared"
      :scenario="scenario"
      :shared="shared"
      :slides="slide && { place, count }"
      @choose="choose"
      @present="begin(scenario)"
      @move="move"
      @end="end"
    />
    <Notice v-if="notes.length > 0" class="notes" severity="warning" dismissible @dismiss="notes = []">{{
      notes.map((note) => translate(note)).join(' ')
    }}</Notice>
    <ScenarioView
      v-if="scenario && shared"
      :scenario="scenario"
      :shared="shared"
      :is-fresh="isFresh"
      :slide="slide"
      @change="change"
    />
    <ScenarioCatalogue v-else :last-id="lastId" @choose="choose" @open="open" @present="begin" />
  </div>
</template>

<style scoped>
.theory {
  display: flex;
  flex-direction: column;
  height: 100%;
  background: var(--surface-1);
}
.notes {
  flex: none;
  margin: var(--space-3) var(--space-4) 0;
  overflow-wrap: anywhere;
}
.presenting {
  --text-s: clamp(13px, 1vw, 24px);
  --text-m: clamp(15px, 1.15vw, 28px);
  --text-l: clamp(19px, 1.6vw, 40px);
  --figure-l: clamp(24px, 2.2vw, 54px);
  position: fixed;
  inset: 0;
  z-index: var(--z-drawer);
  font-size: var(--text-m);
}
</style>
