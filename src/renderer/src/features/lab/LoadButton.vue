<script setup lang="ts">
/** Starts and stops the load generator. Its dropdown sets the rate, the clients and the value size. */
import { computed, ref, watch } from 'vue'
import { ChevronDown, Play, Square } from 'lucide-vue-next'
import { PopoverContent, PopoverRoot, PopoverTrigger } from 'reka-ui'
import { LOAD_DEFAULTS } from '#contract/load'
import { useFormat } from '../../composables'
import { Badge, Button, Checkbox, Field, NumberInput, Slider } from '../../ui'
import { tr } from '../../ui/i18n'
import { loadDraftOf, loadSettingsOf } from './model'
import type { Load } from './useLoad'

const props = defineProps<{ load: Load; disabled: boolean }>()
const format = useFormat()
const isOpen = ref(false)
const isRunning = computed(() => props.load.isRunning.value)
const rate = computed(() => props.load.state.value?.settings.ratePerSecond)
const draft = ref({ ...loadDraftOf(LOAD_DEFAULTS) })
watch(isOpen, () => (draft.value = loadDraftOf(props.load.state.value?.settings ?? LOAD_DEFAULTS)))
function apply(): void {
  void props.load[isRunning.value ? 'adjust' : 'start'](loadSettingsOf(draft.value))
  isOpen.value = false
}
</script>

<template>
  <Badge v-if="isRunning" tone="ok">{{ rate ? tr`Load ${format.number(rate)}/s` : tr`Full load` }}</Badge>
  <div class="load">
    <Button
      class="main"
      :variant="isRunning ? 'default' : 'primary'"
      :disabled="disabled"
      :busy="load.busy.value"
      @press="isRunning ? load.stop() : load.start()"
    >
      <template #icon><component :is="isRunning ? Square : Play" :size="13" aria-hidden="true" /></template
      >{{ isRunning ? tr`Stop the load` : tr`Start the load` }}
    </Button>
    <PopoverRoot v-model:open="isOpen">
      <PopoverTrigger as-child :disabled="disabled"
        ><Button class="arrow" :aria-label="tr`Load settings`"><ChevronDown :size="14" aria-hidden="true" /></Button
      ></PopoverTrigger>
      <PopoverContent class="q-floating" align="end" :side-offset="4" :collision-padding="8">
        <form @submit.prevent="apply">
          <Field :label="tr`Operations per second`"
            ><NumberInput
              v-model="draft.ratePerSecond"
              :min="1"
              :max="200000"
              :step="10"
              unit="/s"
              :disabled="draft.unlimited"
          /></Field>
          <Checkbox v-model="draft.unlimited" :label="tr`Unthrottled`" />
          <Field :label="tr.context('lab')`Clients`"><NumberInput v-model="draft.clients" :min="1" :max="512" /></Field>
          <Field :label="tr`Value size`"
            ><NumberInput v-model="draft.valueBytes" :min="1" :max="65536" :step="64" unit="B"
          /></Field>
          <div>
            <p class="share">{{ tr`Read ratio` }}<output>{{ draft.readPercent }} %</output></p>
            <Slider
              v-model="draft.readPercent"
              :label="tr`Read ratio`"
              :max="100"
              :step="5"
              :text="`${draft.readPercent} %`"
            />
          </div>
          <Button type="submit" variant="primary">{{ isRunning ? tr`Apply` : tr`Start the load` }}</Button>
        </form>
      </PopoverContent>
    </PopoverRoot>
  </div>
</template>

<style scoped>
.load {
  display: flex;
}
.load .main {
  border-radius: var(--radius-m) 0 0 var(--radius-m);
}
.load .arrow {
  padding: 0 var(--space-2);
  border-left: 0;
  border-radius: 0 var(--radius-m) var(--radius-m) 0;
}
form {
  display: grid;
  gap: var(--space-3);
  width: 240px;
  padding: var(--space-3);
}
.share {
  display: flex;
  justify-content: space-between;
  font-weight: var(--weight-medium);
}
</style>
