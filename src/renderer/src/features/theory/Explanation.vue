<script setup lang="ts">
/** The text of a scenario: all of it, or the part for one slide. */
import type { Scenario } from '#managed/theory'
import { tr, translate } from '../../ui/i18n'
import type { Slide } from './usePresentation'
import Formula from './Formula.vue'

defineProps<{ scenario: Scenario; slide: Slide | null }>()
const SHORT_CHARACTERS_MAX = 18
</script>

<template>
  <article
    :key="scenario.id"
    :class="{ slide }"
    tabindex="0"
    :aria-label="tr`Explanation`"
    :aria-live="slide ? 'polite' : undefined"
  >
    <Formula
      v-if="!scenario.formula.includes('::')"
      :class="{ short: scenario.formula.length <= SHORT_CHARACTERS_MAX }"
      :text="scenario.formula"
    />
    <template v-if="slide === null">
      <p v-for="(paragraph, at) of scenario.explanation" :key="at">{{ translate(paragraph) }}</p>
      <small>{{ tr.context('theory')`Source: ${scenario.source}.` }}</small>
    </template>
    <p v-else-if="slide.kind === 'holds' || slide.kind === 'breaks'">{{ translate(scenario[slide.kind].says) }}</p>
    <p v-else>{{ translate(scenario.explanation[slide.kind === 'text' ? slide.paragraph : 0] ?? scenario.title) }}</p>
  </article>
</template>

<style scoped>
article {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  padding-bottom: var(--space-4);
  overflow-y: auto;
  mask-image: linear-gradient(to top, transparent, black var(--space-4));
}
article:focus-visible {
  outline-offset: -2px;
}
code {
  font-size: var(--text-l);
  font-weight: var(--weight-medium);
}
code.short {
  font-size: var(--figure-l);
}
p {
  color: var(--text-2);
  font-size: 0.875rem;
  line-height: 1.55;
}
.slide p {
  color: var(--text-1);
  font-size: var(--text-l);
  line-height: 1.45;
}
</style>
