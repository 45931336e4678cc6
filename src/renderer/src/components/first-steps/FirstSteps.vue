<script setup lang="ts">
/** The three ways to begin, as far as the user has the rights for them. */
import { useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { useAccess, useEngines } from '../../composables'
import { useLogFiles } from '../../composables/incidents/log-files'
import { useTour } from '../../composables/tour/tour'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const [router, access, engines, logs, tour] = [useRouter(), useAccess(), useEngines(), useLogFiles(), useTour()]
const picker = useTemplateRef<HTMLInputElement>('picker')

function explain(): void {
  void logs.choose(Array.from(picker.value?.files ?? []))
  void router.push({ name: 'log-files' })
}
</script>

<template>
  <ul v-if="access.canAll('operate')" class="q-columns" :aria-label="tr`Ways to begin`">
    <li v-if="access.canAll('admin')">
      <h2>{{ tr`Attach a cluster` }}</h2>
      <p>{{ tr`Enter one address, SSH host or Compose project. Monitoring is read-only, and installs nothing.` }}</p>
      <div class="q-row">
        <Button variant="primary" @press="router.push('/attach')">{{ tr`Attach…` }}</Button>
        <RouterLink to="/guide/attach" :title="engines.map(({ name }) => name).join(', ')">{{
          tr`Supported engines`
        }}</RouterLink>
      </div>
    </li>
    <li>
      <h2>{{ tr`Explain an outage` }}</h2>
      <p>{{ tr`Drop log files here, or replay a real PostgreSQL failover.` }}</p>
      <div class="q-row">
        <Button @press="picker?.click()">{{ tr`Choose logs…` }}</Button>
        <Button :busy="tour.opening === 'failover'" @press="tour.play('failover')">{{ tr`See a failover` }}</Button>
        <input ref="picker" type="file" multiple hidden :aria-label="tr`Choose files…`" @change="explain" />
      </div>
    </li>
    <li v-if="access.canAll('admin')">
      <h2>{{ tr`Run your own cluster` }}</h2>
      <p>{{ tr`Raft, Paxos or PBFT agents, on this machine or on your SSH hosts.` }}</p>
      <div class="q-row"><Button @press="router.push('/create')">{{ tr`Create…` }}</Button></div>
    </li>
  </ul>
</template>

<style scoped>
ul {
  flex: none;
  align-items: stretch;
}
li {
  display: grid;
  grid-template-rows: auto 1fr auto;
  gap: 6px;
  padding: var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
h2 {
  font-size: var(--text-l);
}
p {
  color: var(--text-2);
}
</style>
