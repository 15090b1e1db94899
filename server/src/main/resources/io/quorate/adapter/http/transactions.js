// Shows the transactions across groups.

import {byId, cell, rowOf, whole} from "./text.js";

function transactionRow(txn) {
  const row = rowOf(txn.id);
  for (const text of [txn.stage, txn.groups, txn.waitsFor]) cell(row, text);
  cell(row, txn.ageSeconds.toFixed(1) + " s", "n");
  return row;
}

export function showTransactions(now) {
  const {open, committed, aborted, oldest} = now.transactions;
  byId("transactions-card").hidden = open + committed + aborted === 0;
  byId("transactions-counts").textContent =
    `${whole(open)} open; ${whole(committed)} committed and ${whole(aborted)} aborted at this node`;
  byId("transactions").replaceChildren(...oldest.map(transactionRow));
}
