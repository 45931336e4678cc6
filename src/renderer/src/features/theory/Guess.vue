<script setup lang="ts">
/** The question shown before a run plays. Emits null if the user skips it. */
import type { Scenario } from '#managed/theory'
import { useKeys } from '../../composables'
import { Button, KeyHint } from '../../ui'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ guess: Scenario['guess']; hasVerdict: boolean }>()
const emit = defineEmits<{ answer: [option: number | null] }>()
useKeys('', () =>
  props.guess.options.map((_, at) => ({ keys: String(at + 1), text: '', run: () => emit('answer', at) })),
)
</script>

<template>
  <section class="guess" :aria-label="tr`Predict the outcome first`">
    <h2 class="faint">{{ tr`Predict the outcome first` }}</h2>
    <p>{{ translate(guess.question) }}</p>
    <div>
      <button v-for="(option, at) of guess.options" :key="at" type="button" class="option" @click="emit('answer', at)">
        <KeyHint :keys="String(at + 1)" aria-hidden="true" />{{ translate(option) }}
      </button>
      <Button class="skip" variant="primary" @press="emit('answer', null)">{{
        hasVerdict ? tr`Show the verdict` : tr`Skip the guess`
      }}</Button>
    </div>
  </section>
</template>

<style scoped>
.guess {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  padding: var(--space-3) var(--space-4);
  border: 1px solid var(--accent);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
p {
  font-size: var(--text-l);
}
div {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.option {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  padding: 6px var(--space-3);
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-m);
  background: none;
  text-align: left;
}
.option:hover {
  background: var(--surface-hover);
}
.skip {
  margin-left: auto;
}
</style>
