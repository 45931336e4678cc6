<script setup lang="ts">
/** The names of one cluster or service. */
import { computed, ref } from 'vue'
import { RouterLink } from 'vue-router'
import { DNS_ZONE, type DiscoveryName, type Query } from '#contract/discovery'
import type { ResourceItem } from '#contract/resources'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import { TextInput } from '../../ui'
import DisabledBadge from '../../components/editing/DisabledBadge.vue'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import { tr } from '../../ui/i18n'
import AnswerRows from './AnswerRows.vue'

const props = defineProps<{ subject: DiscoveryName; service?: ResourceItem; canChange: boolean }>()
const emit = defineEmits<{ deregister: [address: string]; changed: [] }>()
const typedGroup = ref('')
const rows = computed((): readonly { readonly name: string; readonly query: Query }[] => {
  const { label, clusterId, needsGroup } = props.subject
  const [name, group] = [`${label}.${DNS_ZONE}`, typedGroup.value.trim()]
  if (clusterId === null) return [{ name, query: { service: label } }]
  if (needsGroup && group === '') return [{ name, query: { clusterId, role: 'any' } }]
  return (['primary', 'replica'] as const).map((role) =>
    needsGroup
      ? { name: `${role}.${group}.${name}`, query: { clusterId, role, group } }
      : { name: `${role}.${name}`, query: { clusterId, role } },
  )
})
</script>

<template>
  <tbody>
    <tr>
      <th scope="rowgroup" colspan="3">
        <div class="title">
          <RouterLink v-if="subject.clusterId" :to="{ name: 'topology', params: { clusterId: subject.clusterId } }">
            {{ subject.name }}
          </RouterLink>
          <span v-else>{{ subject.name }}</span>
          <span class="faint">{{ subject.clusterId ? tr`Cluster` : tr`Service` }}</span>
          <DisabledBadge v-if="service?.enabled === false" />
          <DeclaredBadge v-if="service?.isDeclared" />
          <span v-else-if="service && canChange" class="tools"
            ><ResourceActions
              kind="service"
              :entry="service"
              :removal="
                tr`All instances of the service will be deregistered. Its name and routes will then have no targets.`
              "
              @changed="emit('changed')"
          /></span>
          <TextInput
            v-if="subject.needsGroup"
            v-model="typedGroup"
            class="group"
            type="search"
            :maxlength="1024"
            :label="tr.context('services')`Group of ${subject.name}`"
            :placeholder="tr`Group name`"
          />
        </div>
      </th>
    </tr>
    <AnswerRows
      v-for="{ name, query } of rows"
      :key="name"
      :name="name"
      :query="query"
      :can-deregister="canChange && service?.isDeclared === false"
      @deregister="emit('deregister', $event)"
    />
  </tbody>
</template>

<style scoped>
tbody {
  border-top: 1px solid var(--line);
}
th {
  padding: var(--space-2) var(--space-3) 0;
  font-size: inherit;
  text-align: left;
}
.title {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
.title > :first-child {
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
.tools {
  display: flex;
  gap: var(--space-2);
  margin-left: auto;
}
.group {
  width: 220px;
}
</style>
