<script setup lang="ts">
import { ref } from 'vue'
import { Plus } from 'lucide-vue-next'
import {
  Button,
  Checkbox,
  ConfirmDialog,
  ContextMenu,
  Dialog,
  DropdownMenu,
  Field,
  IconButton,
  NumberInput,
  Panel,
  Segmented,
  Select,
  Slider,
  Switch,
  Tabs,
  TextInput,
} from '../../ui'

const text = ref('orders')
const number = ref(200)
const choice = ref('a')
const on = ref(true)
const ticked = ref(true)
const level = ref(40)
const tab = ref('one')
const dialog = ref(false)
const confirm = ref(false)
const OPTIONS = [
  { value: 'a', text: 'First' },
  { value: 'b', text: 'Second' },
  { value: 'c', text: 'Third' },
]
const ENTRIES = [
  { id: 'kill', text: 'Kill', hint: 'kill -9', danger: true },
  { id: 'pause', text: 'Pause' },
  { id: 'restart', text: 'Restart', disabled: true, separatorBefore: true },
]
</script>

<template>
  <Panel heading="Button, IconButton, menus, dialogs">
    <div class="row">
      <Button variant="primary">Primary</Button><Button>Default</Button><Button variant="quiet">Quiet</Button
      ><Button variant="danger">Danger</Button><Button disabled>Disabled</Button><Button busy>Busy</Button>
      <Button size="s">Small</Button><Button size="l" variant="primary">Large</Button>
      <IconButton label="Add"><Plus :size="16" /></IconButton
      ><IconButton label="Pressed" pressed><Plus :size="16" /></IconButton
      ><IconButton label="Disabled" disabled><Plus :size="16" /></IconButton>
      <DropdownMenu :entries="ENTRIES" heading="n2" align="start"
        ><template #trigger><Button>Menu</Button></template></DropdownMenu
      >
      <ContextMenu :entries="ENTRIES" heading="n2"
        ><span class="target" tabindex="0">Right button here</span></ContextMenu
      >
      <Button @press="dialog = true">Dialog</Button><Button variant="danger" @press="confirm = true">Confirm</Button>
      <Dialog v-model:open="dialog" title="A dialog" description="With a few words."
        ><TextInput v-model="text" label="Text" /><template #foot
          ><Button @press="dialog = false">Close</Button></template
        ></Dialog
      >
      <ConfirmDialog
        v-model:open="confirm"
        title="Delete orders"
        description="This cannot be undone."
        confirm="Delete"
        type-name="orders"
        @confirm="confirm = false"
      />
    </div>
  </Panel>
  <Panel heading="Field, TextInput, NumberInput, Select, Switch, Checkbox, Slider, Segmented, Tabs">
    <div class="fields">
      <Field label="Name" hint="1 to 60 characters" required><TextInput v-model="text" /></Field>
      <Field label="Wrong" error="“host” is not host:port."><TextInput v-model="text" mono /></Field>
      <Field label="Rate"><NumberInput v-model="number" :min="1" :max="1000" unit="ops/s" /></Field>
      <Field label="Choice"><Select v-model="choice" :options="OPTIONS" /></Field>
      <Field label="Several lines"><TextInput v-model="text" :rows="3" mono /></Field>
      <Field label="A switch" inline hint="At once"><Switch v-model="on" /></Field>
      <Checkbox v-model="ticked" label="A box to tick" />
      <Slider v-model="level" label="Level" />
      <div><Segmented v-model="choice" label="Choice" :options="OPTIONS" /></div>
      <Tabs
        v-model="tab"
        label="Tabs"
        :tabs="[
          { id: 'one', text: 'One' },
          { id: 'two', text: 'Two', count: 3 },
        ]"
        ><template #one>First tab</template><template #two>Second tab</template></Tabs
      >
    </div>
  </Panel>
</template>

<style scoped>
.row {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.fields {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(260px, 1fr));
  gap: var(--space-4);
  align-items: start;
}
.target {
  padding: 4px 8px;
  border: 1px dashed var(--line-control);
  border-radius: var(--radius-m);
}
</style>
