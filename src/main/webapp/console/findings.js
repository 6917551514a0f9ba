// What needs attention. The node supplies the words, which `nova-kms cluster status` also prints.

import { $, attr, icon, make, show } from './dom.js';

/** @typedef {{severity: string, summary: string, consequence: string, next_step: string}} Finding */

let shown = null;

$('unfold').addEventListener('click', () => attr($('unfold'), 'aria-expanded', $('unfold').ariaExpanded !== 'true'));

/**
 * Lists the findings under the gate.
 *
 * @param {{findings?: Finding[]}} state the node's latest answer, with critical findings first
 */
export function renderFindings({ findings = [] }) {
  // Rebuilding an unchanged list would clear a command that the reader has selected.
  const content = JSON.stringify(findings);
  if (content === shown) return;
  shown = content;
  show($('attention'), findings.length > 0);
  attr($('attention'), 'data-severity', findings[0]?.severity);
  $('findings').replaceChildren(...findings.map(item));
}

/** @param {Finding} finding */
function item({ severity, summary, consequence, next_step: nextStep }) {
  const [symbol, word] = severity === 'warning' ? ['s-failed', 'Warning'] : ['s-stopped', 'Critical'];
  return make('li', { 'data-severity': severity },
    make('dl', {},
      make('div', { class: 'finding' }, make('dt', {}, icon(symbol), word), make('dd', {}, summary)),
      make('div', {}, make('dt', {}, 'Consequence'), make('dd', {}, consequence)),
      make('div', {}, make('dt', {}, 'Next step'), make('dd', {}, nextStep))));
}
