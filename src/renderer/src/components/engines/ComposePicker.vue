<script setup lang="ts">
/** Lists the Compose projects, and the containers without one. The daemon is contacted only on request. */
import { computed } from 'vue'
import { ok } from '#core/base'
import { useConsole, useRequest } from '../../composables'
import { Button } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import FailureAdvice from './FailureAdvice.vue'
import { COMPOSE_PICKER_KIND_LABELS } from './labels'

const props = defineProps<{ via?: string | undefined; sshConfig?: string | undefined }>()
const emit = defineEmits<{ pick: [address: string] }>()
const client = useConsole()
const route = computed(() =>
  props.via ? { via: props.via, ...(props.sshConfig && { sshConfig: props.sshConfig }) } : {},
)
const { run, busy, failure, value } = useRequest(async (signal) => {
  const asked = route.value
  const listed = await client.call('containers.list', asked, { signal })
  return listed.ok ? ok({ asked, groups: listed.value }) : listed
})
/** Null until the current host has been listed. */
const rows = computed(() =>
  value.value?.asked === route.value
    ? value.value.groups.map(({ containers, ...group }) => ({
        ...group,
        running: containers.filter(({ isRunning }) => isRunning).length,
        total: containers.length,
        images: [...new Set(containers.map(({ image }) => image.replace(/@.*/, '')))].join(' · '),
      }))
    : null,
)
</script>

<template>
  <section class="q-stack tight" :aria-label="tr`Compose projects and containers`">
    <p class="q-row">
      <Button :busy="busy" @press="run()">{{ tr`List Compose projects` }}</Button>
      <small>{{
        via
          ? tr`Looks on ${via}. Quorate asks for access first.`
          : tr`Looks on this machine. Quorate asks for access first.`
      }}</small>
    </p>
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
    <p v-else-if="rows?.length === 0" role="status">{{ tr`No containers were found.` }}</p>
    <ul v-else-if="rows" class="q-divided">
      <li v-for="{ address, name, kind, running, total, images } of rows" :key="address">
        <div>
          <strong>{{ name }}</strong>
          {{ labelIn(COMPOSE_PICKER_KIND_LABELS, kind) }} · {{ tr`${running} of ${total} running` }}
          <small class="mono">{{ images }}</small>
        </div>
        <Button size="s" :aria-label="tr`Attach ${name}`" @press="emit('pick', address)">{{ tr`Attach` }}</Button>
      </li>
    </ul>
  </section>
</template>

<style scoped>
ul {
  max-height: 320px;
  overflow: auto;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
li {
  display: grid;
  grid-template-columns: 1fr auto;
  align-items: center;
  gap: var(--space-3);
  padding: var(--space-2) var(--space-3);
  overflow-wrap: anywhere;
}
li strong {
  margin-inline-end: var(--space-2);
}
li small {
  display: block;
}
</style>
