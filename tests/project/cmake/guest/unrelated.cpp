int unrelated();
